// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"

	"ferrite/internal/sched/fair"
	"ferrite/node"
)

// This file says in which line work waits for the log and for a slot (Q1).

// agents is the caller of all ramdisks and installers. With a line each, a thousand machines would get a thousand turns for a person's one.
var agents = fair.Caller("agents")

// requestLine returns the line of a request.
func requestLine(meta node.Meta, m node.Msg) fair.Line {
	switch m.(type) {
	case node.Lookup, node.Heartbeat, node.BootProgress, node.ContinueInspection, node.InstallerSign:
		return fair.Line{Caller: agents}
	}
	if meta.Rank == node.RankBulk {
		return fair.Line{Caller: meta.Caller, Class: fair.Job}
	}
	return fair.Line{Caller: meta.Caller}
}

// lineOf returns the line of a commit. What follows from an operation stays in the line of the commit that began it.
func (a *nodeActor) lineOf(p *pending) fair.Line {
	if p.c != nil {
		return requestLine(p.c.meta, p.c.msg)
	}
	op := operationOf(a.n)
	if a.carries(op) {
		return a.line
	}
	if op == nil || op.Sync {
		return fair.Line{Class: fair.Automatic}
	}
	// The claim of a takeover. The record names only the user, and thousands of claims must not delay new requests.
	return fair.Line{Caller: fair.Caller(op.By), Class: fair.Job}
}

// switchesOrVerifies reports whether a commit begins, continues or ends a power action or a verification. Unlike the commits of a flow,
// it holds no slot that others wait for.
func (a *nodeActor) switchesOrVerifies(p *pending) bool {
	op := cmp.Or(operationOf(p.d.Node), operationOf(a.n))
	return op != nil && (op.IsPowerAction() || op.Verb == node.VerbVerify)
}

// keepLine remembers the line of a commit that begins or claims an operation. It is called before the actor takes the new record.
func (a *nodeActor) keepLine(p *pending) {
	if a.carries(operationOf(a.n)) {
		return
	}
	a.line = p.tx.Line
	a.line.Continues = true

	claims := p.c == nil && a.line.Class == fair.Job
	if claims { // only the claim gives way, so that the operation keeps its pace
		a.line.Class = fair.Request
	}
}

// carries reports whether there is an operation, and this actor has begun or claimed it.
func (a *nodeActor) carries(op *node.Intent) bool {
	return op != nil && a.line.Continues && a.n.Owner.Incarnation == a.f.cfg.Self.Incarnation
}

// operationOf returns a node's running or paused operation; nil = there is none, or no node.
func operationOf(n *node.Node) *node.Intent {
	if n == nil {
		return nil
	}
	return cmp.Or(n.Intent, n.Paused)
}
