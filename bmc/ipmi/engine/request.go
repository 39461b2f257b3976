// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"errors"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// request is a message from another goroutine to a shard. release closes a handle.
type request struct {
	rec     *record
	sink    bmc.Sink
	call    *Call
	known   *node.Refusal // login refusal from the node's record
	via     rmcp.Route
	release bool
}

// request handles one request.
func (sh *shard) request(q *request) {
	sh.at = q.rec
	defer sh.rescue()
	r := q.rec
	if r.bridge == nil && (q.via.Bridged() || r.sibling.Load() != nil) {
		sh.attachBridge(r, q.via)
	}
	switch {
	case q.release:
		r.flags |= flagReleased
		if r.stage == quarantined {
			sh.settle(r)
		}
		sh.want(r, false)
	case q.call != nil:
		sh.remember(r, q.call.Known)
		answered := r.last != nil && q.call.By != r.by && r.shared.Answers(q.via, q.call.By, time.Since(r.last.At))
		if !answered {
			sh.insist(r, q.call)
		}
		sh.attend(q.call)
		if err := cmp.Or(sh.refusal(r), sh.resting(r, q.call)); err != nil {
			held := r.failedWith(sh.later(r, err))
			held.unasked = !answered
			q.call.end(held)
			return
		}
		switch q.call.via = q.via; {
		case q.call.opening != nil && r.crowdedTill > sh.now:
			q.call.end(outcome{err: errCrowded, unasked: true})
		case q.call.Follows: // ahead of other calls
			q.call.next, r.mut = r.mut, q.call
		default:
			push(r.queueOf(q.call), q.call)
		}
		if !q.call.Slow {
			sh.prioritise(r)
		}
		sh.want(r, !q.call.Slow)
	case q.sink == nil:
		sh.remember(r, q.known)
	default:
		err := sh.refusal(r)
		if err == nil && r.restTill > sh.now {
			err = r.restCause
		}
		if err != nil {
			sh.answer(q.sink, node.PowerUnknown, sh.unasked(r, err))
			return
		}
		w := sh.spare
		if w == nil {
			w = &waiter{}
		} else {
			sh.spare = w.next
		}
		*w = waiter{next: r.polls, sink: q.sink, bladeTurn: bladeTurn{via: q.via}}
		r.polls = w
		sh.want(r, false)
	}
}

// refusal returns why a request cannot even be queued.
func (sh *shard) refusal(r *record) error {
	switch {
	case sh.shuttingDown:
		return ErrClosed
	case r.heldTill > sh.now && (r.stage == quarantined || mayLock(r.cause)): // nobody waits for minutes
		return r.cause
	case r.stage == quarantined:
		r.stage, r.cause = idle, nil
	}
	return nil
}

// answer ends one Poll.
func (sh *shard) answer(s bmc.Sink, state node.PowerState, err error) {
	sh.stats.polls.Add(1)
	if err != nil {
		sh.stats.failures.Add(1)
	}
	s.PowerPolled(state, err)
}

// answerAll ends the Polls of a list; each leaves the list before its sink runs.
func (sh *shard) answerAll(list **waiter, state node.PowerState, err error) {
	for *list != nil {
		w := *list
		*list = w.next
		s := w.sink
		w.sink, w.next = nil, sh.spare
		sh.spare = w
		sh.answer(s, state, err)
	}
}

// failure is the error of a reading.
func (sh *shard) failure(r *record, err error) *bmc.Error {
	b := &bmc.Error{By: Protocol, Command: PowerStatus, Address: r.Addr.String(), Auth: denied(err), Reached: reached(err), Err: err, Refused: r.refusalIn(err)}
	switch {
	case errors.Is(err, rmcp.ErrAnswered), errors.Is(err, rmcp.ErrSuite):
		b.Cause = health.BadAnswer
	case errors.Is(err, errSpent):
		b.Cause = health.RefusesLogin
	}
	return b
}

// unasked is the error of a reading for which nothing is sent.
func (sh *shard) unasked(r *record, err error) *bmc.Error {
	e := sh.failure(r, err)
	e.Unasked = true
	return e
}

// denied reports whether an error is the BMC's refusal of user, password or privilege.
func denied(err error) bool {
	return errors.Is(err, rmcp.ErrLogin) || errors.Is(err, rmcp.ErrPrivilege)
}
