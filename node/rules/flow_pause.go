// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"time"

	"ferrite/node"
)

// pause lets an operation wait.
func (s *step) pause(w node.Wait) (node.Decision, error) {
	if err := s.halt(w); err != nil {
		return s.failFlow(node.Unsupported, "Failed to %s node %s: %s", s.n.Intent.Verb, s.n.UUID, err)
	}
	return s.commit()
}

// halt pauses an operation. Its remaining work stays in the record, but nothing runs: the node is not reserved and may move to another
// conductor without a wait for permits to expire.
func (s *step) halt(w node.Wait) error {
	n, i := s.n, *s.n.Intent
	event := "wait"
	if w == node.WaitPerson {
		event = "hold"
	}
	target := s.manualTarget()
	if _, ok := node.Next(n.ProvisionState, event); !ok {
		return fmt.Errorf("it cannot wait for %s in state %q", w, n.ProvisionState)
	}
	s.showStep(&i)
	if p, _ := i.CurrentPart(); p.Waits != "" {
		i.Phase = s.nextStep(&i).Phase
	}
	n.Intent = nil
	if err := s.event(event, false, target); err != nil {
		return err
	}
	i.Waits, i.Phased = w, s.env.Now
	i.Count++
	s.wait(&i)
	n.Paused = &i
	s.look(&i)
	return nil
}

// look polls the task that a paused operation waits for, if there is one. Polling is read-only and needs no permit.
func (s *step) look(i *node.Intent) {
	e := node.Effect{Kind: node.None, Op: i.ID, Count: i.Count, Phase: i.Phase, Class: node.Repeat}
	heard := node.Text(s.n.DriverInternalInfo[node.AgentURLKey]) != ""
	switch {
	case i.Waits.ForInstaller():
		if !watchInstaller(s.n, i.Waits, &e) {
			return
		}
	case i.Waits == node.WaitFile:
		e.Kind, e.Step = node.FollowStep, s.nextStep(i).Step
	case i.Waits == node.WaitTask:
		e.Kind, e.Step, e.Task = node.FollowStep, i.Steps[0], i.Task
	case i.Waits == node.WaitTime && node.WaitOf(i.Steps[0].Args) > 0:
		e.Kind, e.Hold = node.HoldOff, node.WaitOf(i.Steps[0].Args)
	case i.Waits == node.WaitPerson && s.n.ProvisionState.Row().Wait: // the unhold was all that it waited for
	case i.Waits == node.WaitAgent && s.n.ProvisionState.Flow().Inventory:
		awaitsHeartbeat := i.Boot != nil && !heard // see awaitsFirstHeartbeat
		if !i.Inventoried || awaitsHeartbeat {
			return
		}
	case i.Waits == node.WaitAgent && heard:
	default:
		return
	}
	s.d.Effects = append(s.d.Effects, e)
}

// woken handles the outcome of what a paused operation waited for.
func (s *step) woken(m node.Done) (node.Decision, error) {
	if o, stops := s.checkPoll(s.n.Paused, m); stops && s.mine(s.n.Owner) { // L6
		return s.stopFor(o)
	}
	if m.Poll > 0 && s.n.Paused.Waits == node.WaitTask && s.mine(s.n.Owner) {
		s.noteProgress(m.Learned)
		s.noteReason(s.n.Paused, m)
		return s.pollAgain(s.n.Paused, m)
	}
	switch p := s.n.Paused; {
	case m.Task != "" && p.Waits == node.WaitFile && s.mine(s.n.Owner): // no heartbeat will prompt the next poll
		s.look(p)
		return s.commit()
	case !s.mine(s.n.Owner), s.n.PausedByMaintenance() && (m.Err == "" || !p.OnBMC()): // a BMC may forget that its task has failed
		return node.Decision{}, nil
	case p.Waits.ForInstaller():
		var over bool
		m, over = installerWatched(&s.env.Facts, s.n, m)
		if !over {
			p.Count++ // only one watch goes on
			s.look(p)
			return s.commit()
		}
	case m.Task != "":
		return s.stillRunning(p)
	case m.Gone:
		return s.pollFailed(p, m)
	case p.InBand() && heardSinceLookup(s.n):
		p.Sought = time.Time{}
	case p.Reason != "":
		s.noteReason(p, node.Done{})
	}
	if err := s.goOn(); err != nil {
		return node.Decision{}, err
	}
	return operations[s.n.Intent.Verb].done(s, m)
}

// goOn resumes a paused operation.
func (s *step) goOn() error {
	n, i, target := s.n, *s.n.Paused, s.manualTarget()
	if err := s.event("resume", false, target); err != nil {
		return err
	}
	i.Till, i.Probed, i.Unreachable = time.Time{}, false, time.Time{}
	// The machine may have started during the hold, even if it is off again. That has used up its boot device (H4).
	if i.Waits == node.WaitPerson && s.repeatsBoot(&i) {
		s.backToPowerOff(&i)
	}
	n.Intent, n.Paused = &i, nil
	return nil
}

// manualTarget is the target state that manual cleaning keeps through all its waits.
func (s *step) manualTarget() node.State {
	if s.n.ProvisionState.Flow().History == node.CleaningFlow.History && s.n.TargetProvisionState == node.Manageable {
		return node.Manageable
	}
	return ""
}

// holds reports whether the node's state can wait for an operator.
func (s *step) holds() bool {
	_, ok := node.Next(s.n.ProvisionState, "hold")
	return ok
}

// askAbout lets an operator decide how a flow continues when an unrepeatable step may or may not have run (S12).
func (s *step) askAbout(st node.StepSpec, why string) (node.Decision, error) {
	if err := s.halt(node.WaitPerson); err != nil {
		return node.Decision{}, err
	}
	s.fail(s.n.ProvisionState.Flow().History, "It is unknown whether step %s.%s has ended: %s. Check the machine; then unhold the node, which runs the step again, or abort.", st.Interface, st.Step, why)
	return s.commit()
}

// PauseEffects returns the read-only effects that watch a paused operation. The commit of a pause normally starts them;
// an owner that missed that commit's answer, or claimed the node by another write, starts them from here.
func PauseEffects(n *node.Node) []node.Effect {
	onlyWaits := n.Paused != nil && n.Intent == nil
	if !onlyWaits || n.Maintenance || n.Quarantined != "" {
		return nil
	}
	s := step{n: n}
	s.look(n.Paused)
	return s.d.Effects
}
