// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package workers

import (
	"sync"
	"time"
)

// maxIdleWorkers covers the actors that one group commit usually wakes, and their effects.
const maxIdleWorkers = 128

// workerLinger is how long an idle worker waits at most, so that the goroutines of a burst end after it.
const workerLinger = time.Second

// Pool is a set of workers. The zero value is ready for use.
type Pool struct {
	mu         sync.Mutex    // guards the fields below
	idle       []chan func() // the last one has the warmest stack
	dismissing bool          // dismiss is scheduled
	closed     bool
}

// Schedule runs a function at once.
func (d *Pool) Schedule(run func()) {
	d.mu.Lock()
	last := len(d.idle) - 1
	if last < 0 {
		d.mu.Unlock()
		go d.work(run)
		return
	}
	inbox := d.idle[last]
	d.idle = d.idle[:last]
	d.mu.Unlock()
	inbox <- run
}

func (d *Pool) work(first func()) {
	inbox := make(chan func(), 1)
	for run := first; run != nil; run = <-inbox {
		if run(); !d.park(inbox) {
			return
		}
	}
}

// park offers a worker for more work, unless enough are idle.
func (d *Pool) park(inbox chan func()) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed || len(d.idle) == maxIdleWorkers {
		return false
	}
	if !d.dismissing {
		d.dismissing = true
		time.AfterFunc(workerLinger, d.dismiss)
	}
	d.idle = append(d.idle, inbox)
	return true
}

// dismiss ends the idle workers. One timer for all is cheaper than one for each wait.
func (d *Pool) dismiss() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, inbox := range d.idle {
		close(inbox)
	}
	d.idle, d.dismissing = nil, false
}

// Close ends every worker as soon as it is idle.
func (d *Pool) Close() {
	d.mu.Lock()
	d.closed = true
	d.mu.Unlock()
	d.dismiss()
}
