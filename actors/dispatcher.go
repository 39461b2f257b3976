// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"sync/atomic"
	"time"
)

// maxIdleWorkers covers the actors that one group commit usually wakes.
const maxIdleWorkers = 128

// workerLinger is how long an idle worker waits, so that the goroutines of a burst end after it.
const workerLinger = time.Second

// dispatcher runs mailboxes on reused goroutines. protoactor's default starts one for each wake-up, and growing its stack takes
// a tenth of the CPU time of a commit. A mailbox never waits for a worker.
type dispatcher struct {
	work   chan func() // unbuffered
	idle   atomic.Int32
	closed <-chan struct{} // ends the idle workers
}

// Schedule implements actor.Dispatcher.
func (d *dispatcher) Schedule(run func()) {
	select {
	case d.work <- run:
	default:
		go func() {
			for next := run; next != nil; next = d.next() {
				next()
			}
		}()
	}
}

// next waits for a mailbox, or returns nil if the worker is not needed.
func (d *dispatcher) next() func() {
	defer d.idle.Add(-1)
	if d.idle.Add(1) > maxIdleWorkers {
		return nil
	}
	select {
	case run := <-d.work:
		return run
	case <-time.After(workerLinger):
		return nil
	case <-d.closed:
		return nil
	}
}

// Throughput implements actor.Dispatcher with protoactor's default: a mailbox yields after this many messages.
func (*dispatcher) Throughput() int { return 300 }
