// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package fair decides whose turn it is when more work waits than can be done: urgent classes first, callers in turns, and nobody starves.
//
// # Usage
//
//	q := fair.Queue[job]{Limit: 100}
//	q.Push(fair.Line{Class: fair.Job, Caller: fair.Caller("alice")}, j)
//	j, ok := q.Pop() // j is under way from now on
//	q.Done(j.line)
//
// A Gate is a Queue of goroutines. ADR 73 says where work waits, and why in this order.
//
// # Concurrency
//
// The user of a Queue locks it. A Gate may be used from any goroutine.
//
// # Failure
//
// Nothing is refused, and only abandoned work is dropped. The user bounds what waits.
package fair
