// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"iter"
	"time"

	"ferrite/bmc"
)

// A BMC that is asked under several logins has a record for each: nodes with other credentials behind one BMC, or a new
// login that is tried while the old one is in use. To the BMC they are one: one command at a time, one session at a time.

// siblingPause is the longest wait of a record whose BMC is busy under another login; the end of that job wakes it sooner.
const siblingPause = time.Second

// recordLocked finds or makes the record of a BMC and login. sh.mu is held.
func (sh *shard) recordLocked(k BMC) *record {
	head := sh.records[k.Addr]
	if head != nil {
		if head.Login == k.Login {
			return head
		}
		for r := range head.siblings() {
			if r.Login == k.Login {
				return r
			}
		}
	}
	r := &record{Addr: k.Addr, Login: k.Login, net: sh.subnetLocked(k.Addr.Addr()), flags: flagAnonymous}
	if who := k.Login.Value(); who.Suite != 0 {
		r.flags |= flagProven
	}
	if head == nil {
		sh.records[k.Addr] = r
		return r
	}
	next := head.sibling.Load()
	if next == nil {
		next = head
	}
	r.sibling.Store(next)
	head.sibling.Store(r)
	return r
}

// removeLocked forgets a record. sh.mu is held.
func (sh *shard) removeLocked(r *record) {
	next := r.sibling.Load()
	if next == nil {
		delete(sh.records, r.Addr)
		return
	}
	prev := next
	for prev.sibling.Load() != r {
		prev = prev.sibling.Load()
	}
	if prev == next {
		next.sibling.Store(nil)
	} else {
		prev.sibling.Store(next)
	}
	if sh.records[r.Addr] == r {
		sh.records[r.Addr] = next
	}
}

// siblings are the other logins at the record's BMC.
func (r *record) siblings() iter.Seq[*record] {
	return func(yield func(*record) bool) {
		for k := r.sibling.Load(); k != nil && k != r; k = k.sibling.Load() {
			if !yield(k) {
				return
			}
		}
	}
}

// active reports whether a job of the record is under way.
func (r *record) active() bool {
	return r.stage == waiting || r.stage == awaitingClose || r.stage == handshaking || r.stage == probing || r.stage == exchanging || r.stage == pausing
}

// wanted reports whether the record has pending work.
func (r *record) wanted() bool {
	return r.mut != nil || r.reads != nil || r.polls != nil || r.slow != nil
}

// siblingBusy reports whether the BMC is busy under another login.
func (r *record) siblingBusy() bool {
	for k := range r.siblings() {
		if k.active() {
			return true
		}
	}
	return false
}

// errSiblingBusy keeps calls from being tried.
var errSiblingBusy error = bmc.ErrBusy

// waitForSibling marks waiting calls as blocked by another login, but only while the BMC responds: a silent BMC fails both alike.
func (r *record) waitForSibling() {
	lives := false
	for k := range r.siblings() {
		lives = lives || k.stage == pausing || k.stage == exchanging && k.try <= 1 && k.fails == 0
	}
	for _, q := range []*Call{r.mut, r.reads, r.slow} {
		for ; q != nil; q = q.next {
			if lives {
				q.held.Store(&errSiblingBusy)
			} else {
				q.held.CompareAndSwap(&errSiblingBusy, nil)
			}
		}
	}
}

// wakeSiblings lets other logins have their turn: the BMC is free.
func (sh *shard) wakeSiblings(r *record) {
	if r.sibling.Load() == nil || sh.shuttingDown {
		return
	}
	for k := range r.siblings() {
		if k.wanted() {
			sh.want(k, true)
		}
	}
}

// oneSession ends the sessions of other logins: this one is about to open its own.
func (sh *shard) oneSession(r *record) {
	for k := range r.siblings() {
		sh.closeSession(k)
	}
}
