// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"time"
)

// abortTimeout is how long an abort waits for a step that has no deadline.
const abortTimeout = 30 * time.Minute

// startAbort ends a wait or a hold (spec flows.md section 1, Abort). Nothing runs in the conductor in these states.
func (s *step) startAbort(op string, _ SetProvision) error {
	n := s.n
	from := n.ProvisionState
	if p := n.Paused; p.outlastsAbort() {
		p.Stop = true
		if p.Till.IsZero() {
			p.Till = s.env.Now.Add(abortTimeout)
		}
		s.history(from.flow().history, fmt.Sprintf("%s ends after step %s.%s, which must not be interrupted, by request of %s.", from.flow().title, p.underWay().Interface, p.underWay().Step, by(s.env.Meta.By)), false)
		return nil
	}
	if from == ServiceFailed {
		if n.Maintenance {
			return refuse(op, n, Conflict, "Node %s is in maintenance mode: wanted none for abort from %q.", n.UUID, from)
		}
		err := s.event("abort", false, "")
		s.backToInstance()
		return err
	}
	return s.abort(n.Paused, fmt.Sprintf("by request of %s while in state %q", by(s.env.Meta.By), from))
}

// outlastsAbort reports whether a paused operation waits for a step that an abort must not interrupt. The operation may be nil.
func (i *Intent) outlastsAbort() bool {
	return i != nil && (i.Waits == WaitTask || i.Waits == WaitAgent) && i.underWay().Kept
}

// abort ends flow i, which may be nil. A service returns to its instance; any other flow fails.
func (s *step) abort(i *Intent, how string) error {
	n, from, target := s.n, s.n.ProvisionState, s.manualTarget()
	if _, direct := Next(from, "abort"); !direct || flowOf[from] == servicing {
		if err := s.event("fail", false, target); err != nil {
			return err
		}
	}
	if !fsm[n.ProvisionState].Failure || n.ProvisionState == ServiceFailed {
		if err := s.event("abort", false, target); err != nil {
			return err
		}
	}
	s.fail(from.flow().history, "%s was aborted %s.", from.flow().title, how)
	n.CleanStep, n.DeployStep, n.ServiceStep = nil, nil, nil
	s.d.Notices[len(s.d.Notices)-1].Node = nil // the notice includes last_error too
	s.leaveRamdisk(from, i, i.mayBeCut())
	s.backToInstance()
	return nil
}

// firstBoot reports whether the current step boots the flow's first agent.
func (i *Intent) firstBoot() bool {
	return len(i.Steps) > 1 && i.Steps[1].Step == StepPlan && i.Steps[1].Args["again"] == nil
}

// startUnhold lets a held node wait for its agent again.
func (s *step) startUnhold(_ string, _ SetProvision) error {
	target := State("")
	if s.n.ProvisionState == CleanHold && s.n.TargetProvisionState == Manageable {
		target = Manageable
	}
	if err := s.event("unhold", false, target); err != nil {
		return err
	}
	if p := s.n.Paused; p != nil { // no further input is needed
		s.n.LastError = ""
		s.look(p)
	}
	return nil
}

// stopped ends a flow whose abort was asked for while a step ran that could not be aborted.
func (s *step) stopped(i *Intent) (Decision, error) {
	how := fmt.Sprintf("after step %s.%s, as was asked for", i.underWay().Interface, i.underWay().Step)
	if !i.Steps[0].Agent { // the BMC's work may need further steps, so the machine is left alone
		return s.failFlow(Unsupported, "%s was aborted %s.", s.n.ProvisionState.flow().title, how)
	}
	s.n.Intent, s.n.DriverInternalInfo = nil, wipeAgent(s.n.DriverInternalInfo)
	if err := s.abort(i, how); err != nil {
		return Decision{}, err
	}
	return s.commit()
}

// leaveRamdisk powers off the machine of a flow that failed or was aborted in state from, ejects its CD, and runs the drivers' parts for
// a failure. That is an operation of its own, so the failure shows at once, and last_error survives it.
//
// An agent has no command that cancels a step. So with cut, the power goes off whatever the settings say about failures.
func (s *step) leaveRamdisk(from State, i *Intent, cut bool) {
	n, off := s.n, from.flow().offAfterFailure
	if flowOf[from] == servicing && i.endsInInstance() && (!i.preparesBoot() || !i.firstBoot()) { // the instance runs while the ISO is made
		n.DriverInternalInfo = With(n.DriverInternalInfo, leftInRamdisk, true)
	}
	released := s.old.Intent != nil && s.old.Intent.Released != nil // a release by force must leave the node idle (S13)
	if i == nil || !i.Agent || !fsm[n.ProvisionState].Failure || released {
		return
	}
	if !s.mayCleanUp() {
		return
	}
	untouched := (flowOf[from] == servicing || flowOf[from] == rescue) && i.preparesBoot() && !i.Inserted
	// A BMC that has just failed would fail again and overwrite last_error.
	useBMC := s.mayPowerOffAfter(i) && !untouched && i.switches() == "" && s.env.Facts.PowerInvalid == ""
	bySettings := off != nil && off(&s.env.Policy) && !i.Stop
	wanted := cut || bySettings || n.strandsInstaller(i, s.env.Facts.Drivers)
	powerOff := useBMC && wanted && n.PowerState == PowerOn && !n.DisablePowerOff
	var steps []StepSpec
	if useBMC && i.Inserted {
		steps = append(steps, *coreParts[partEject].step)
	}
	steps = append(steps, s.env.Facts.Drivers.hookStep(s.n, AfterFailure, stepCleanUp)...)
	switch {
	case steps != nil:
		if powerOff {
			steps = slices.Insert(steps, 0, StepSpec{Interface: "power", Step: "power_off"})
		}
		s.begin(Intent{Verb: VerbSteps, Cleanup: true, Steps: steps})
	case powerOff:
		s.openPower(PowerOff, 0, false)
	}
}

// endsInInstance reports whether a flow has yet to boot the instance again.
func (i *Intent) endsInInstance() bool {
	return i != nil && slices.ContainsFunc(i.Steps, func(st StepSpec) bool { return st.is("", stepBack) })
}

// leftInRamdisk is the key of driver_internal_info that says that a service ended without starting the instance again.
const leftInRamdisk = "service_left_ramdisk"

// backToInstance boots the instance after an aborted service, so that "active" is true.
func (s *step) backToInstance() {
	if n := s.n; n.ProvisionState == Active && n.DriverInternalInfo[leftInRamdisk] == true {
		n.DriverInternalInfo = Without(n.DriverInternalInfo, leftInRamdisk)
		s.begin(Intent{Verb: VerbSteps, Agent: true, Steps: []StepSpec{{Step: stepBack}}})
	}
}
