// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"fmt"

	"ferrite/internal/errcode"
	"ferrite/node"
)

// A forced release (S13) is carried out by the actor of the conductor that receives it, even if another owns the node:
//
//	1. the claim: owner is this conductor, epoch + 1, and an intent of its own in the place of the operation's. From its
//	   commit on no permit of the former owner can be made or renewed; its next write meets a conflict.
//	2. the wait: valid + 10 % from the return of that commit, on our own monotonic clock (S11). Then no permit is left that
//	   was made before, not even in this process.
//	3. the end: the operation is closed with an error, and the request answered.
//
// The intent of 1 holds all that 3 needs. After a lost response, a crash or a drain in between, the release resumes at the next
// activation like any operation, without a new request.

// releases reports whether a node is being released. Its driver is not called then, because it may be the part that fails.
func releases(n *node.Node) bool { return n != nil && n.Intent != nil && n.Intent.Released != nil }

// releaseTries is how often a release is stepped again after a conflict: its owner lives and may write meanwhile (S5).
const releaseTries = 30

// maySteps is how often a request is stepped again.
func maySteps(m node.Msg) int {
	if _, release := m.(node.Release); release {
		return releaseTries
	}
	return 3
}

// cutShort is the error for callers that wait for an operation that something else has ended.
func (a *nodeActor) cutShort() error {
	return &node.Error{
		Op: "wait", Node: a.uuid, Kind: node.Internal, Code: errcode.OutcomeUnknown,
		Text: "the operation was ended before its outcome was known",
	}
}

// stolen answers the local callers that wait for an operation that another conductor has taken over; nothing else would.
func (a *nodeActor) stolen() {
	n := a.n
	if len(a.requests.byOperation) == 0 || n == nil || n.Owner.Name == a.f.cfg.Self.Name && n.Owner.Incarnation == a.f.cfg.Self.Incarnation {
		return
	}
	a.tell(&node.Error{Op: "wait", Node: a.uuid, Kind: node.Unavailable, Outcome: node.NotKnown, Text: fmt.Sprintf(
		"the operation was taken from conductor %s by conductor %s: its outcome is not known here, read the node", a.f.cfg.Self.Name, n.Owner.Name)})
}

// leave removes the actor of a node that now belongs to another conductor, or that this one was only asked to release. The owner
// continues with the node, and one sweep is enough. An operation that runs here finishes here (S4).
func (a *nodeActor) leave() {
	n := a.n
	if n == nil || a.gone || a.inCharge() {
		return
	}
	waitsForAnswer := a.commit != nil || a.requests.reading != nil
	hasMessages := len(a.queue) > 0 || len(a.requests.parked) > 0
	runsHere := n.Intent != nil && n.Intent.Owner.Incarnation == a.f.cfg.Self.Incarnation && n.Quarantined == ""
	if waitsForAnswer || hasMessages || runsHere {
		return
	}
	if n.Intent == nil && a.f.cfg.Wanted(n) {
		a.guest = false
		return
	}
	// The sweep and the line come first, because the node's next actor may start as soon as this one is off the map.
	a.f.sweep.Forget(a.uuid)
	if a.console.hasLine {
		a.console.hasLine = false
		a.f.cfg.Lines.Release(a.uuid)
	}
	if a.gone = a.f.forget(a.uuid, a.seat); !a.gone {
		return
	}
	a.n = nil
	// The View may have given us the node meanwhile. Its reconciliation then saw this actor, and made no other (S3).
	if a.f.cfg.Wanted(n) && !a.f.running.draining.Load() {
		a.f.ensure(a.uuid)
	}
}
