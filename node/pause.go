// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"math"
	"strconv"
	"time"
)

// pause lets an operation wait.
func (s *step) pause(w Wait) (Decision, error) {
	if err := s.halt(w); err != nil {
		return s.failFlow(Unsupported, "Failed to %s node %s: %s", s.n.Intent.Verb, s.n.UUID, err)
	}
	return s.commit()
}

// halt pauses an operation. Its remaining work stays in the record, but nothing runs: the node is not reserved and may move to another
// conductor without a wait for permits to expire.
func (s *step) halt(w Wait) error {
	n, i := s.n, *s.n.Intent
	event := "wait"
	if w == WaitPerson {
		event = "hold"
	}
	target := s.manualTarget()
	if _, ok := Next(n.ProvisionState, event); !ok {
		return fmt.Errorf("it cannot wait for %s in state %q", w, n.ProvisionState)
	}
	s.showStep(&i)
	if p, _ := i.part(); p.waits != "" {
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
func (s *step) look(i *Intent) {
	e := Effect{Kind: None, Op: i.ID, Count: i.Count, Phase: i.Phase, Class: Repeat}
	heard := str(s.n.DriverInternalInfo[agentURL]) != ""
	switch {
	case i.Waits.forInstaller():
		if !s.n.watchInstaller(i.Waits, &e) {
			return
		}
	case i.Waits == WaitFile:
		e.Kind, e.Step = FollowStep, s.nextStep(i).Step
	case i.Waits == WaitTask:
		e.Kind, e.Step, e.Task = FollowStep, i.Steps[0], i.Task
	case i.Waits == WaitTime && seconds(i.Steps[0].Args) > 0:
		e.Kind, e.Hold = HoldOff, seconds(i.Steps[0].Args)
	case i.Waits == WaitPerson && fsm[s.n.ProvisionState].Wait: // the unhold was all that it waited for
	case i.Waits == WaitAgent && s.n.ProvisionState.flow().inventory:
		if !i.Inventoried || i.Boot != nil && !heard { // see awaitsFirstHeartbeat
			return
		}
	case i.Waits == WaitAgent && heard:
	default:
		return
	}
	s.d.Effects = append(s.d.Effects, e)
}

// longestWait is how long a step "wait" may be (spec flows.md section 2).
const longestWait = 30 * time.Second

// WaitDuration returns the duration in the arguments of a "wait" step; 0 = until the next heartbeat. A number may come as text, as
// templates write it. ok is false for anything else.
func WaitDuration(args map[string]any) (_ time.Duration, ok bool) {
	if args["seconds"] == nil {
		return 0, true
	}
	sec, err := strconv.ParseFloat(fmt.Sprint(args["seconds"]), 64)
	if err != nil || sec < 0 || math.IsNaN(sec) {
		return 0, false
	}
	return time.Duration(min(sec, longestWait.Seconds()) * float64(time.Second)), true
}

// seconds is WaitDuration for a step that was checked when it was asked for.
func seconds(args map[string]any) time.Duration {
	d, _ := WaitDuration(args)
	return d
}

// woken handles the outcome of what a paused operation waited for.
func (s *step) woken(m Done) (Decision, error) {
	if o, stops := s.checkPoll(s.n.Paused, m); stops && s.mine(s.n.Owner) { // L6
		return s.stopFor(o)
	}
	if m.Poll > 0 && s.n.Paused.Waits == WaitTask && s.mine(s.n.Owner) {
		s.noteProgress(m.Learned)
		return s.pollAgain(s.n.Paused, m)
	}
	switch p := s.n.Paused; {
	case m.Task != "" && p.Waits == WaitFile && s.mine(s.n.Owner): // no heartbeat will prompt the next poll
		s.look(p)
		return s.commit()
	case !s.mine(s.n.Owner), s.n.pausedByMaintenance() && (m.Err == "" || !p.onBMC()): // a BMC may forget that its task has failed
		return Decision{}, nil
	case p.Waits.forInstaller():
		var over bool
		if m, over = s.n.installerWatched(m, s.env.Now); !over {
			p.Count++ // only one watch goes on
			s.look(p)
			return s.commit()
		}
	case m.Task != "":
		return s.stillRunning(p)
	case m.Gone:
		return s.pollFailed(p, m)
	case p.inBand() && s.n.heardSinceLookup():
		p.Sought = time.Time{}
	}
	if err := s.goOn(); err != nil {
		return Decision{}, err
	}
	return operations[s.n.Intent.Verb].done(s, m)
}

// pausedByMaintenance reports whether the end of a wait must not continue the flow (spec agent.md section 3): an operator may have set
// maintenance to keep the next step from the disks. An abort still ends it.
func (n *Node) pausedByMaintenance() bool {
	p := n.Paused
	return n.Maintenance && p != nil && !p.Stop && !n.ProvisionState.flow().inventory && (p.Agent && p.Waits != WaitPerson || p.Waits == WaitFile || p.onBMC())
}

// goOn resumes a paused operation.
func (s *step) goOn() error {
	n, i, target := s.n, *s.n.Paused, s.manualTarget()
	if err := s.event("resume", false, target); err != nil {
		return err
	}
	i.Till, i.Probed, i.Unreachable = time.Time{}, false, time.Time{}
	// The machine may have started during the hold, even if it is off again. That has used up its boot device (H4).
	if i.Waits == WaitPerson && i.countsOnOff() {
		if i.switches() == PowerOn && n.Check.Caution != Trusted { // a look must not take that start for somebody else's
			s.expect(PowerOn)
		}
		s.backToPowerOff(&i)
	}
	n.Intent, n.Paused = &i, nil
	return nil
}

// manualTarget is the target state that manual cleaning keeps through all its waits.
func (s *step) manualTarget() State {
	if s.n.ProvisionState.flow().history == cleaning.history && s.n.TargetProvisionState == Manageable {
		return Manageable
	}
	return ""
}

// holds reports whether the node's state can wait for an operator.
func (s *step) holds() bool {
	_, ok := Next(s.n.ProvisionState, "hold")
	return ok
}

// askAbout lets an operator decide how a flow continues when an unrepeatable step may or may not have run (S12).
func (s *step) askAbout(st StepSpec, why string) (Decision, error) {
	if err := s.halt(WaitPerson); err != nil {
		return Decision{}, err
	}
	s.fail(s.n.ProvisionState.flow().history, "It is unknown whether step %s.%s has ended: %s. Check the machine; then unhold the node, which runs the step again, or abort.", st.Interface, st.Step, why)
	return s.commit()
}

// PauseEffects returns the read-only effects that watch a paused operation. The commit of a pause normally starts them;
// an owner that missed that commit's answer, or claimed the node by another write, starts them from here.
func (n *Node) PauseEffects() []Effect {
	if n.Paused == nil || n.Intent != nil || n.Maintenance || n.Quarantined != "" {
		return nil
	}
	s := step{n: n}
	s.look(n.Paused)
	return s.d.Effects
}
