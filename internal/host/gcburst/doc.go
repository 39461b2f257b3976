// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package gcburst makes the garbage collector run less often during a burst of work, for a bounded amount of memory, and more
// often when the host or the cgroup is short of memory, or a large heap is at rest. Beside a large heap, any quick allocation counts as a burst.
// A process that makes little garbage collects it every ten minutes instead of every two (ADR 66).
//
// # Usage
//
//	gcburst.Watch() // once
//	gcburst.Begin() // whenever work has to queue; the burst ends by itself
//	end := gcburst.Backlog()
//
// # Concurrency
//
// All may be called from any goroutine. They affect the whole process.
//
// # Failure
//
// Nothing fails. With GOGC in the environment they do nothing, and GOMEMLIMIT holds as usual.
//
// # Design
//
// A fixed GOGC would cost the memory of a burst at rest too, and GOMEMLIMIT would collect without pause in a large fleet.
// At rest, a large heap has only a quarter of Go's usual room, with which the collector would take half of the CPU of bulk work.
package gcburst
