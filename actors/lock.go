// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/node"
)

// isLocked reports whether a refusal is about an operation under way.
func isLocked(err error) bool {
	var e *node.Error
	return errors.As(err, &e) && e.Kind == node.Locked
}

// wait parks a request that met the lock, for the lock retry time in all; after that it is refused with err and with
// the notices of d (S8).
func (a *nodeActor) wait(c actor.Context, q *call, d node.Decision, err error) {
	retry := max(a.f.live.Load().LockRetry, node.HandlingOf(q.msg).Waits)
	if q.cleanedUp {
		retry = max(retry, deletionWait)
	}
	if a.restoresLine() {
		retry = max(retry, giveWayTime)
	}
	if a.n != nil && a.n.Intent.RenewsOptions() { // nobody has asked for it, so it should refuse nobody
		retry = max(retry, node.RenewalTime*3/2)
	}
	if q.late || retry <= 0 || len(a.requests.parked) >= maxParked {
		a.f.stats.lockRefusals.Add(1)
		a.refused(q, d)
		q.answer(nil, err)
		return
	}
	if q.timer == nil {
		self, root := c.Self(), a.f.system.Root
		q.timer = time.AfterFunc(retry, func() { root.Send(self, &expired{q}) })
		a.f.stats.parked.Add(1)
	}
	a.requests.park(q)
}

// expired retries a request once more when its wait times out: it is carried out, or its refusal names the blocking operation.
func (a *nodeActor) expired(c actor.Context, q *call) {
	q.late = true
	if a.requests.unpark(q) {
		a.request(c, q)
	}
}

// unpark tries the requests that waited for the lock, oldest first, as soon as no operation is open.
func (a *nodeActor) unpark(c actor.Context) {
	for len(a.requests.parked) > 0 && a.unlocked() {
		q := a.requests.parked[0]
		a.requests.unpark(q)
		a.now = q
		a.request(c, q)
	}
}

// unlocked reports whether no commit, read or operation is under way.
func (a *nodeActor) unlocked() bool {
	operates := a.n != nil && a.n.Intent != nil
	return a.commit == nil && a.requests.reading == nil && !operates
}

func (a *nodeActor) busyReading() error {
	return &node.Error{Op: "lock", Node: a.uuid, Kind: node.Locked, Text: fmt.Sprintf("Node %s is locked by host %s, please retry after the current operation is completed.", a.uuid, a.f.cfg.Self.Name)}
}

func errNotFound(m node.Msg, uuid string) error {
	return &node.Error{Op: m.MsgName(), Node: uuid, Kind: node.NotFound, Text: "Node " + uuid + " could not be found."}
}
