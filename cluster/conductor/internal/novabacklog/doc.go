// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package novabacklog keeps in the log the nodes whose power change Nova has missed (N3).
//
// # Usage
//
//	set := &novabacklog.Set{Store: store}
//	caller, err := nova.New(nova.Config{Account: account, Backlog: set, InBacklog: set.Has})
//	set.Accepted = func() uint64 { return caller.Stats().Sent }
//
// A node has at most one record. Unlike the outbox, the set therefore needs no limit of age or size.
//
// # Concurrency
//
// Only one Take may run at a time. A Set remembers only which nodes have failed and its pace, so the next leader continues by trying them all.
//
// # Failure
//
// After a failed commit, a node is reported once more.
//
// # Limits
//
// While Nova fails for many instances and gets few other updates, each of those instances can delay the rest of the backlog by two
// seconds, or by four if Nova hangs. Unanswered requests can delay the others by a few times nova.timeout.
package novabacklog
