// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"slices"
	"sync"

	"ferrite/node"
)

// Members are rarely at the same revision while the log is busy. So each keeps its digests of the last revisions that are one below a
// multiple of checkpointEvery.
const (
	checkpointEvery = 1024
	checkpoints     = 16
)

// runningDigest is the digest of what a replica has applied. Its lock is never held during IO.
type runningDigest struct {
	mu        sync.Mutex // guards the fields below
	now       DigestAt
	earlier   []DigestAt // oldest first
	abandoned bool
}

func (d *runningDigest) set(to DigestAt) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.now = to
}

func (d *runningDigest) reset(to DigestAt) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.now, d.earlier = to, nil
}

func (d *runningDigest) get() (now Digest, abandoned bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.now.Digest, d.abandoned
}

// pass notes the digest of the state at one revision, before the entry at the next is applied.
func (d *runningDigest) pass(at DigestAt, next node.Rev) {
	if at.Rev/checkpointEvery == next/checkpointEvery {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	at.Rev = next/checkpointEvery*checkpointEvery - 1
	d.earlier = append(d.earlier[max(len(d.earlier)+1-checkpoints, 0):], at)
}

// Digests returns the running digest at some recent revisions, the newest last. There are none once it is abandoned.
func (r *Replica) Digests() []DigestAt {
	r.digest.mu.Lock()
	defer r.digest.mu.Unlock()
	if r.digest.abandoned {
		return nil
	}
	return append(slices.Clone(r.digest.earlier), r.digest.now)
}

// AbandonDigest stops keeping a digest that has proved wrong, so that it holds up no snapshot and no backup. The next entry deletes it from
// the storage, and the next start computes it again.
func (r *Replica) AbandonDigest() {
	r.digest.mu.Lock()
	defer r.digest.mu.Unlock()
	r.digest.abandoned = true
}

// Measurer measures the state as it was when the Measurer was made. It must be called once.
type Measurer func(pace func(bytes int) error) (Measurement, error)

// Measurer returns a Measurer for all that is applied by now.
func (r *Replica) Measurer() Measurer {
	v, done, err := r.View()
	return func(pace func(int) error) (Measurement, error) {
		if err != nil {
			return Measurement{}, err
		}
		defer done()
		return Measure(v, pace)
	}
}
