// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import "ferrite/internal/sched/workers"

// dispatcher runs mailboxes and effects on reused goroutines. protoactor's default starts one for each wake-up, and growing its stack
// takes a tenth of the CPU time of a commit.
type dispatcher struct{ workers.Pool }

// Throughput implements actor.Dispatcher with protoactor's default: a mailbox yields after this many messages.
func (*dispatcher) Throughput() int { return 300 }
