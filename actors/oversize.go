// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"errors"
	"fmt"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/actors/internal/split"
	"ferrite/node"
	"ferrite/persistence"
)

// What was accepted must be able to finish, and to be undone, although a log entry has a limit. A change that brings no data of its own may
// therefore use the entry's reserve. If it is still too big, it gives way in this order: the node's ports and other resources are
// written in entries of their own, notifications and history are left out, and a step's result is replaced by a failure. A request that
// neither finishes nor undoes anything is refused before it would lose its notifications (N1).

// longestReason is the length up to which a maintenance reason does not count as data.
const longestReason = 4 << 10

// bringsData reports whether a change stores something whose size its sender chooses. Such a change is refused if it is too big.
func (p *pending) bringsData() bool {
	if p.thing != nil || p.d.Findings != nil {
		return true
	}
	if p.c == nil {
		return false
	}
	switch m := p.c.msg.(type) {
	case node.CreateNode, node.SetRaidConfig, node.SetTraits, node.Passthru, node.RunChildStep, node.AttachMedia:
		return true
	case node.UpdateNode:
		return len(m.Removed) < len(m.Changed)
	case node.SetMaintenance:
		return len(m.Reason) > longestReason
	case node.SetProvision:
		hasSteps := m.Deploys() || len(m.CleanSteps)+len(m.ServiceSteps) > 0 // templates may add steps to a deployment
		return hasSteps || m.RescuePassword != "" || m.Changes != nil
	default:
		return false
	}
}

// mayGoBare reports whether a change is needed to finish or to undo something, so that it must not fail for its notifications and history.
func (p *pending) mayGoBare() bool {
	if p.bringsData() {
		return false
	}
	if p.c == nil {
		return true
	}
	switch m := p.c.msg.(type) {
	case node.DeleteNode, node.UpdateNode, node.Release, node.Deallocate, node.ParentDeleted: // the update only removes fields
		return true
	case node.Lookup, node.Heartbeat, node.BootProgress, node.ContinueInspection, node.TaskSeen, node.LoginRefused, node.ProvePassword, node.YieldPassword:
		return true
	case node.SetProvision:
		return m.Ends()
	default:
		return false
	}
}

// bare reports whether the entry goes without notifications and history.
func (p *pending) bare() bool { return p.o != nil && p.o.bare || p.c != nil && p.c.bare }

// proposeNext continues a decision that takes several entries, or splits one that has turned out too big for a single entry. It reports
// whether a commit is under way again, or else the decision's error. The node's own entry is the last, so the decision counts only when
// all are applied. None is proposed unless all fit: what is refused for its size changes nothing.
func (a *nodeActor) proposeNext(c actor.Context, p *pending, err error) (proposed bool, _ error) {
	maySplit := p.thing == nil && p.rest == nil && !p.d.Create // no part may be stored before its node
	switch {
	case errors.Is(err, persistence.ErrTooBig) && maySplit:
		p.rest = split.Dependents(p.tx)
		for _, tx := range slices.Backward(p.rest) {
			if err := a.f.cfg.Store.Check(tx); err != nil {
				return false, err
			}
		}
	case err != nil:
		return false, err
	}
	if len(p.rest) == 0 {
		return false, err
	}
	next := p.rest[0]
	p.rest = p.rest[1:] // never nil again, so a decision is split only once
	a.propose(c, p, next)
	return true, nil
}

// shrink steps a message again in a form that needs a smaller entry; false = there is none.
func (a *nodeActor) shrink(c actor.Context, p *pending, err error) bool {
	if !p.mayGoBare() {
		return false
	}
	if !p.bare() {
		a.f.cfg.Logger.Error("a change is too big for the log with its notifications and history, it goes without them", "node", a.uuid, "error", err)
		if p.c != nil {
			p.c.bare = true
			a.now = p.c
			a.request(c, p.c)
		} else {
			p.o.bare = true
			a.outcome(c, p.o)
		}
		return true
	}
	if p.o == nil || p.o.failed {
		return false
	}
	done, ok := p.o.msg.(node.Done)
	if ok {
		p.o.msg, p.o.failed, p.o.bare = unstorable(done, err), true, false
		a.outcome(c, p.o)
	}
	return ok
}

// unstorable turns the result of a step into a failure that says why it cannot be stored. If the step has left work with a BMC or an agent,
// its outcome counts as unknown, so that the flow holds and the machine is not switched (S12, S17).
func unstorable(m node.Done, err error) node.Done {
	if m.Err == "" {
		m.Unknown = m.Task != "" || m.Learned != nil && len(m.Learned.Then) > 0
		m.Err = "the result of the step cannot be stored: " + err.Error()
	}
	m.Err, m.Lasting = fmt.Sprintf("%.4096s", m.Err), true
	m.Task, m.Poll, m.Learned, m.Result = "", 0, nil, nil
	return m
}
