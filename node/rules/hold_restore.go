// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
	"ferrite/node/internal/belief"
)

// FromBackup turns a node of a backup into that of the restored cluster (L6). The decision has no effects, and its history says what
// was open. The owner stays as it is, because no conductor runs yet.
func FromBackup(env node.Env, n *node.Node) (node.Decision, error) {
	env.Facts.Wiring.Cabled = true // a restore reads no ports, and a call to Neutron that was open may have bound one (S18)
	s := &step{env: env, old: n, n: n.Clone()}
	if _, known := n.BMCTask(); !known { // a flow of 0.2.0 has its task only in its steps (S17)
		s.trackBMCTask()
	}
	s.reopenAbortedService()
	d, err := s.distrust("restored from a backup")
	if err != nil {
		return node.Decision{}, err
	}
	d.Node.Owner, d.Node.Fenced = n.Owner, n.Fenced
	return d, nil
}

// reopenAbortedService takes back the abort of a service that has yet to bind its VIFs. A restore reads no ports, so it cannot report
// those VIFs as in doubt. The service fails instead, and another abort binds them (H6).
func (s *step) reopenAbortedService() {
	n := s.n
	if n.ProvisionState != node.Active || !n.Intent.HasYetToRebind() {
		return
	}
	forgetRelease(n.Intent)
	n.Intent.Verb = node.VerbService
	n.ProvisionState, n.TargetProvisionState = node.Servicing, node.Active
}

// forgetRelease gives an operation back what a release by force has replaced. The operation may be nil.
func forgetRelease(i *node.Intent) {
	if i != nil && i.Released != nil {
		i.Verb, i.Phase, i.Class, i.Released = i.Released.Verb, i.Released.Phase, i.Released.Class, nil
	}
}

// Protect returns a restored node in maintenance, because its machine may be in use (L6).
func Protect(n *node.Node, why string) *node.Node {
	s := &step{n: n.Clone()}
	if s.suspect(why); outerChanged(n, s.n) {
		s.n.Outer++
	}
	return s.n
}

// HoldAvailable returns a restored node that is available with the hold of a restore (L6).
func HoldAvailable(n *node.Node) *node.Node {
	held := n.Clone()
	held.HoldAfterRestore()
	if outerChanged(n, held) {
		held.Outer++
	}
	return held
}

// distrust handles a record that may be older than its machine (L6). After a crash, nothing has happened since the last commit, so an
// operation can go on. Here it may have ended long ago, and the machine may serve a tenant by now: nothing continues by itself.
func (s *step) distrust(how string) (node.Decision, error) {
	n := s.n
	belief.Restored(n)
	n.Check = node.Check{}
	if n.KeptOff != nil {
		n.KeptOff.Outdated = true
	}
	s.distrustAgent()
	s.distrustErasure()
	forgetReturn(n)
	forgetRelease(n.Intent)
	s.distrustBootOptions()
	if what := n.SideOperation(); what != "" {
		s.dropOperation(how, what)
	}
	const advice = "It may have ended since, and the machine may be in use now. Check the machine before you"
	switch state, f := n.ProvisionState, n.ProvisionState.Row(); {
	case f.Hold:
		if p := n.Paused; p != nil && p.Agent { // an unhold then looks at the machine first, as under doubt
			n.Check = node.Check{Caution: node.AfterDoubt, InRamdisk: inRamdisk(n)}
		}
		s.fail(state.Flow().History, "The node was %s in state %q, and stays held. %s unhold or abort it.", how, state, advice)
	case f.Stuck || f.Wait:
		if _, err := s.failFlow("", "The node was %s in state %q, and that work is not continued. %s start it again.", how, state, advice); err != nil {
			return node.Decision{}, err
		}
	}
	// A failed flow usually switches its machine off, or ejects its CD.
	n.Intent, n.TargetPowerState, s.d.Effects = nil, "", nil
	s.d.Notices = withoutPowerStart(s.d.Notices)
	return s.commit()
}

// dropOperation ends such an operation.
func (s *step) dropOperation(how, what string) {
	n := s.n
	console, target := n.Intent != nil && n.Intent.Verb == node.VerbConsole, n.TargetPowerState
	n.Intent, n.TargetPowerState = nil, ""
	if console { // a console that is wanted comes back, as after a restart (N4)
		s.endRestoreNotice("the node was " + how)
		return
	}
	earlier, note := n.LastError, n.ErrorNote
	s.fail("takeover", "The node was %s while %q was under way, and that is not continued. Ask again if it is still wanted.", how, what)
	if earlier != "" && n.ProvisionState.Row().Failure { // the operator still needs to know why the flow failed
		n.LastError, n.ErrorNote = earlier, note
	}
	if target != "" {
		s.notice(node.Notice{Action: "power_set", Status: node.Failure, ToPower: target})
	}
}

func withoutPowerStart(all []node.Notice) (kept []node.Notice) {
	for _, x := range all {
		if x.Action != "power_set" || x.Status != node.Start {
			kept = append(kept, x)
		}
	}
	return kept
}

// unreadSince names the event that has made the node Unread.
func unreadSince(n *node.Node) string {
	if n.Doubted {
		return "the doubt about the data folder arose"
	}
	return "the restore or recovery"
}

// readByOperation ends Unread when an operation has read the machine, so that a site without the power sync has a way on.
func (s *step) readByOperation(i *node.Intent, m node.Done) {
	if !s.n.Unread || m.Err != "" || m.ReadErr != "" {
		return
	}
	foundOn := i.Phase == phaseOn && m.Already
	hadToSwitchOff := (i.Phase == phaseOff || i.Phase == phaseSoftOff) && !m.Already
	switch power := i.IsPowerAction(); {
	case i.Verb == node.VerbSteps && i.Switches() == node.PowerOn && m.Already, i.Verb == node.VerbSteps && i.Switches() == node.PowerOff && !m.Already:
		s.seenAgain(node.PowerOn) // a parent's step has found the machine running, and its node may be available
	case i.Verb == node.VerbVerify, i.Switches() != "":
		s.seenAgain(node.PowerUnknown)
	case power && (foundOn || hadToSwitchOff):
		s.seenAgain(node.PowerOn)
	case power && i.Phase != phaseReset && i.Phase != phaseResetWait:
		s.seenAgain(node.PowerOff)
	}
}

func (s *step) seenAgain(found node.PowerState) { s.heed(belief.Seen(&s.env.Facts, s.n, found)) }

// heed protects a machine that may have been deployed since its record was written.
func (s *step) heed(sign belief.Suspicion) {
	switch sign {
	case belief.NoSuspicion:
	case belief.RunsAgainstRecord:
		s.suspectStart()
	case belief.RunsWhileAvailable:
		why := "The machine was found running, although the node is available. The record is from before " +
			unreadSince(s.n) + ", and the machine may have been deployed since. " + adoptAdvice
		s.history("monitoring", why, true)
		s.suspect(why)
	}
}
