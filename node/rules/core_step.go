// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"crypto/sha1"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/gate"
)

// Step decides what a message does to a node. n is nil for CreateNode alone. It never changes n. A refusal is an
// *Error; then nothing is to be committed but Decision's notices (N1: start and error of a refused API operation), or the Node
// that remembers a refused teardown (P15).
func Step(env node.Env, n *node.Node, m node.Msg) (node.Decision, error) {
	if request, ok := m.(node.SetProvision); ok && request.Changes != nil {
		return stepWithChanges(env, n, request)
	}

	if looked, ok := m.(node.LookedBeforeCut); ok {
		return stepAfterLook(env, n, looked)
	}

	env.Facts.Now = env.Now
	s := &step{env: env, msg: m}
	if n != nil {
		n = cautious(&env.Facts, n, m)
		s.old = n
		s.n = n.Clone()
		s.n.SettleErrorNote() // while an old record still has the condition of its note
		if n.Quarantined != "" && !passesQuarantine(m) {
			return node.Decision{}, node.Refuse(m.MsgName(), n, node.Quarantined,
				"node %s is quarantined because its rules failed: %s; wanted a healthy node; release it by force, or delete and enroll it again", n.UUID, n.Quarantined)
		}
	}
	if _, create := m.(node.CreateNode); n == nil && !create {
		return node.Decision{}, node.Refuse(m.MsgName(), n, node.NotFound, "Node could not be found.")
	}
	if kinds, works := interfacesOf(n, m); works {
		if err := s.env.Policy.Refuses(m.MsgName(), n, kinds...); err != nil {
			return node.Decision{}, err
		}
	}
	if n == nil {
		return s.dispatch()
	}
	s.planStep(s.n.Intent) // a record of 0.2.0 has no plan
	s.planStep(s.n.Paused)
	s.trackBMCTask()
	if s.losesGuard(m) && n.Intent == nil { // otherwise the lock refuses it
		return node.Decision{}, node.Refuse(m.MsgName(), n, node.Conflict, "%s", s.n.BMCBusy())
	}
	if err := cmp.Or(n.RefusesForStop(m), n.RefusesProject(env.Meta, m), s.keepSuspicion(m)); err != nil {
		return node.Decision{}, err
	}
	return s.admit(s.dispatch())
}

// step is one Step under way: the node being written and the decision being made.
type step struct {
	env node.Env
	old *node.Node // as it was; nil at creation
	n   *node.Node // as it will be
	msg node.Msg
	d   node.Decision
	ids int

	planned *flowplan.Plan // of a provision request; nil = its rule has not come so far
	failed  bool           // it has set last_error, perhaps to the same text as before
}

// mine reports whether an owner is this conductor in its current incarnation.
func (s *step) mine(o node.Owner) bool {
	return o.Name == s.env.Self.Name && o.Incarnation == s.env.Self.Incarnation
}

// begin starts an operation at its first phase, or at that of i. The caller may add details to the effect that only this owner needs.
func (s *step) begin(i node.Intent) *node.Effect {
	op := operations[i.Verb]
	i.Phase = cmp.Or(i.Phase, op.phase)
	if i.MovesState() && s.usesAgent(i.Flow()) {
		i.Agent = true
	}
	i.Netboot = len(i.Steps) > 0 && s.n.Netboots()
	if i.Netboot {
		i.Agent = true // the conductor switches the machine, also without a deploy ramdisk
	}
	i.StaysOn = s.n.DisablePowerOff
	i.Media = i.Agent && s.env.Facts.Drivers.Of(s.n, "boot").BootMedia
	s.planStep(&i)
	s.open(i, op.effect(s, &i))
	return &s.d.Effects[len(s.d.Effects)-1]
}

// open starts an operation: its intent and its first effect (S8). Notices of this step show the node reserved, as it is
// from now on.
func (s *step) open(i node.Intent, e node.Effect) {
	i.ID, i.Since, i.Phased = s.env.ID, s.env.Now, s.env.Now
	i.By, i.Request = s.env.Meta.By, s.env.Meta.RequestID
	i.Requester = s.env.Meta.Requester
	i.Phase, i.Class, i.Count = e.Phase, e.Class, i.Count+1
	s.n.Intent = &i
	for k := range s.d.Notices {
		if shown := s.d.Notices[k].Node; shown != nil {
			shown.Intent = s.n.Intent
		}
	}
	s.want(e)
}

// next commits the next phase of the open operation and asks for its effect.
func (s *step) next(e node.Effect) {
	i := s.n.Intent
	i.Phase, i.Class, i.Phased, i.Count = e.Phase, e.Class, s.env.Now, i.Count+1
	s.want(e)
}

// want asks for an effect of the open operation. A machine that is switched in the middle of a flow causes the same notifications as every power action.
func (s *step) want(e node.Effect) {
	i := s.n.Intent
	if e.Kind == node.DrivePower && !i.IsPowerAction() && !e.Again {
		s.notice(node.Notice{Action: "power_set", Status: node.Start, ToPower: e.Act.Final(), Node: s.snap()})
	}
	trackCD(i, e)
	s.noteEffect(i, e)
	s.trackChildren(i, e)
	e.Op, e.Count = i.ID, i.Count
	e.Startup = s.startupTime(e)
	e.MayRestart = s.mayRestart(e)
	e.Acts = effectActs(&s.env.Policy, s.env.Facts.Drivers, s.n, i, e)
	if e.Acts.Has(gate.Erases) {
		s.n.Newcomer = ""
	}
	s.d.Effects = append(s.d.Effects, e)
}

// history appends an entry; severity ERROR when failed.
func (s *step) history(kind, text string, failed bool) {
	sev := "INFO"
	if failed {
		sev = "ERROR"
	}
	s.ids++
	s.d.History = append(s.d.History, node.Entry{
		UUID: deriveUUID(s.env, s.ids), Node: s.n.UUID, CreatedAt: s.env.Now, Severity: sev, EventType: kind, Event: text,
		Conductor: s.env.Self.Name, User: s.env.Meta.By, State: s.n.ProvisionState,
		TargetProvisionState: s.n.TargetProvisionState,
	})
}

// fail sets last_error and adds it to the history.
func (s *step) fail(kind, format string, args ...any) {
	s.failWith(node.NoNote, kind, fmt.Sprintf(format, args...))
}

// failWith is fail for a text that a rule may take back.
func (s *step) failWith(note node.NoteKind, kind, text string) {
	s.n.SetError(note, text)
	s.failed = true
	s.history(kind, text, true)
}

// notice adds a notification of the node as it will be stored; snap shows it as it is at this moment instead.
func (s *step) notice(x node.Notice) {
	x.Object, x.At = "node", s.env.Now
	x.Request, x.Requester = s.request()
	s.d.Notices = append(s.d.Notices, x)
}

// request returns the id and caller of the API request behind this step: the one being answered, or the one that began the operation whose
// outcome is now reported, even before a restart or on another conductor.
func (s *step) request() (string, node.Requester) {
	if id := s.env.Meta.RequestID; id != "" || s.old == nil {
		return id, s.env.Meta.Requester
	}
	if i := cmp.Or(s.old.Intent, s.old.Paused); i != nil {
		return i.Request, i.Requester
	}
	return "", node.Requester{}
}

// snap is a copy of the node as it is now, for a notice in the middle of a step.
func (s *step) snap() *node.Node { return s.n.Clone() }

// locked refuses when an operation is under way (S8).
func (s *step) locked(op string) error {
	i := s.old.Intent
	if i == nil {
		return nil
	}
	started := i.Since.UTC().Format(time.RFC3339)
	if i.By != "" {
		started += " by " + i.By
	}
	return &node.Error{Op: op, Node: s.old.UUID, Kind: node.Locked, Text: fmt.Sprintf(
		"Node %s is locked by host %s, please retry after the current operation is completed. That is %q (phase %q), which was started at %s.",
		s.old.UUID, i.Owner.Name, i.Verb, i.Phase, started)}
}

func by(user string) string {
	if user == "" {
		return "the conductor or an anonymous client"
	}
	return user
}

// event moves the FSM (spec fsm.json process_event_semantics): target is an explicit target state or "". With work,
// target_provision_state is kept and last_error cleared; the notice follows from the two states.
func (s *step) event(ev string, work bool, target node.State) error {
	from, prevTarget := s.n.ProvisionState, s.n.TargetProvisionState
	to, ok := node.Next(from, ev)
	if !ok {
		return node.Refuse("event "+ev, s.n, node.Invalid, "The requested action %q can not be performed on node %q while it is in state %q.", ev, s.n.UUID, from).
			WithCode(errcode.WrongState)
	}
	goal := prevTarget
	if goal == "" {
		goal = from.Row().Target
	}
	if to == goal {
		goal = ""
	}
	if t := to.Row().Target; t != "" {
		goal = t
	}
	if target != "" {
		goal = target
	}
	s.n.ProvisionState = to
	s.n.TargetProvisionState = goal
	if !work && to.Row().Stable {
		s.n.TargetProvisionState = ""
	}
	if work {
		s.n.LastError = ""
	}
	if to == node.Deploying || to == node.Active {
		s.n.Newcomer = ""
	}
	s.n.ProvisionUpdatedAt = s.env.Now
	s.inspectionTimes(from, to)
	s.restoreDeploy()
	restoreHints(s.n)
	s.notice(node.Notice{Action: "provision_set", Status: provisionStatus(from, to, ev), Event: ev, PrevState: from, PrevTarget: prevTarget, Node: s.snap()})
	return nil
}

// inspectionTimes follows spec fsm.json inspection_times.
func (s *step) inspectionTimes(from, to node.State) {
	switch {
	case to == node.Inspecting:
		s.n.InspectionStartedAt, s.n.InspectionFinishedAt = s.env.Now, time.Time{}
	case (from == node.Inspecting || from == node.InspectWait) && to == node.Manageable:
		s.n.InspectionFinishedAt, s.n.InspectionStartedAt = s.env.Now, time.Time{}
	case to == node.InspectFailed:
		s.n.InspectionStartedAt = time.Time{}
	}
}

// provisionStatus is the last word of a provision_set event (spec notifications.md section 3).
func provisionStatus(from, to node.State, ev string) node.Status {
	switch {
	case ev == "fail" || ev == "error":
		return node.Failure
	case !from.Unstable() && to.Unstable():
		return node.Start
	case from.Unstable() && !to.Unstable():
		return node.End
	default:
		return node.Success
	}
}

// callbackTimeout is how long an agent may be silent in a state; 0 = for ever.
func callbackTimeout(p *node.Policy, s node.State) time.Duration {
	if timeout := s.Flow().Timeout; timeout != nil {
		return timeout(p)
	}
	return 0
}

// deriveUUID makes the k-th further UUID (version 5) of this step.
func deriveUUID(e node.Env, k int) string {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], uint64(k))
	h := sha1.Sum(append([]byte(e.ID), b[:]...)) // UUID version 5
	h[6] = h[6]&0x0f | 0x50
	h[8] = h[8]&0x3f | 0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", h[0:4], h[4:6], h[6:8], h[8:10], h[10:16])
}

// kindOf is the kind of a refusal.
func kindOf(err error) node.Kind {
	if e, ok := errors.AsType[*node.Error](err); ok {
		return e.Kind
	}
	return node.Internal
}

// wrongState is Ironic's refusal of an action that the node's provision state rules out.
func wrongState(op string, n *node.Node, action string) *node.Error {
	e := node.Refuse(op, n, node.Invalid, "The requested action %q can not be performed on node %q while it is in state %q.", action, n.UUID, n.ProvisionState)
	e.Text += n.WayOn()
	e.WrongState = true
	return e.WithCode(errcode.WrongState)
}
