// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"
	"time"

	"ferrite/internal/errcode"
	"ferrite/node"
)

// abortTimeout is how long an abort waits for a step that has no deadline.
const abortTimeout = 30 * time.Minute

// startAbort ends a wait or a hold (spec flows.md section 1, Abort). Nothing runs in the conductor in these states.
func (s *step) startAbort(op string, _ node.SetProvision) error {
	n := s.n
	from := n.ProvisionState
	if p := n.Paused; p.OutlastsAbort() {
		p.Stop = true
		if p.Till.IsZero() {
			p.Till = s.env.Now.Add(abortTimeout)
		}
		s.history(from.Flow().History, fmt.Sprintf("%s ends after step %s.%s, which must not be interrupted, by request of %s.", from.Flow().Title, p.UnderWay().Interface, p.UnderWay().Step, by(s.env.Meta.By)), false)
		return nil
	}
	if from == node.ServiceFailed {
		if n.Maintenance {
			return node.Refuse(op, n, node.Conflict, "Node %s is in maintenance mode: wanted none for abort from %q.", n.UUID, from).
				WithCode(errcode.Maintenance)
		}
		err := s.event("abort", false, "")
		s.backToInstance()
		return err
	}
	return s.abort(n.Paused, fmt.Sprintf("by request of %s while in state %q", by(s.env.Meta.By), from))
}

// abort ends flow i, which may be nil. A service returns to its instance; any other flow fails.
func (s *step) abort(i *node.Intent, how string) error {
	n, from, target := s.n, s.n.ProvisionState, s.manualTarget()
	if _, direct := node.Next(from, "abort"); !direct || node.FlowOfState[from] == node.ServiceFlow {
		if err := s.event("fail", false, target); err != nil {
			return err
		}
	}
	if !n.ProvisionState.Row().Failure || n.ProvisionState == node.ServiceFailed {
		if err := s.event("abort", false, target); err != nil {
			return err
		}
	}
	s.fail(from.Flow().History, "%s was aborted %s.", from.Flow().Title, how)
	n.CleanStep, n.DeployStep, n.ServiceStep = nil, nil, nil
	s.d.Notices[len(s.d.Notices)-1].Node = nil // the notice includes last_error too
	s.leaveRamdisk(from, i, i.MayBeCut())
	s.startAfterUpdate(from, i)
	s.backToInstance()
	return nil
}

// startUnhold lets a held node wait for its agent again.
func (s *step) startUnhold(_ string, _ node.SetProvision) error {
	target := node.State("")
	if s.n.ProvisionState == node.CleanHold && s.n.TargetProvisionState == node.Manageable {
		target = node.Manageable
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
func (s *step) stopped(i *node.Intent) (node.Decision, error) {
	how := fmt.Sprintf("after step %s.%s, as was asked for", i.UnderWay().Interface, i.UnderWay().Step)
	if !i.Steps[0].Agent { // the BMC's work may need further steps, so the machine is left alone
		return s.failFlow(node.Unsupported, "%s was aborted %s.", s.n.ProvisionState.Flow().Title, how)
	}
	s.n.Intent, s.n.DriverInternalInfo = nil, wipeAgent(s.n.DriverInternalInfo)
	if err := s.abort(i, how); err != nil {
		return node.Decision{}, err
	}
	return s.commit()
}

// leaveRamdisk powers off the machine of a flow that failed or was aborted in state from, ejects its CD, and runs the drivers' parts for
// a failure. That is an operation of its own, so the failure shows at once, and last_error survives it.
//
// An agent has no command that cancels a step. So with cut, the power goes off whatever the settings say about failures.
func (s *step) leaveRamdisk(from node.State, i *node.Intent, cut bool) {
	n, off := s.n, from.Flow().OffAfterFailure
	serves := node.FlowOfState[from] == node.ServiceFlow
	beginsFirstBoot := i.EndsInInstance() && preparesBoot(i) && i.FirstBoot()
	// The instance runs while the ISO is made, unless this repeats a boot that has moved the machine into our network already.
	instanceRuns := beginsFirstBoot && !s.env.Facts.Wiring.OwnPorts
	if serves && i.EndsInInstance() && !instanceRuns {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.LeftInRamdiskKey, true)
	}
	released := s.old.Intent != nil && s.old.Intent.Released != nil // a release by force must leave the node idle (S13)
	failedInRamdisk := i != nil && i.Agent && n.ProvisionState.Row().Failure
	if !failedInRamdisk || released {
		return
	}
	if !s.mayCleanUp() {
		return
	}
	hasInstance := serves || node.FlowOfState[from] == node.RescueFlow
	untouched := hasInstance && preparesBoot(i) && !i.Inserted
	bmcWorks := i.Switches() == "" && s.env.Facts.PowerInvalid == "" // one that has just failed would fail again and overwrite last_error
	needsBMC := s.bmcWork().MayPowerOffAfter(i) && !untouched
	useBMC := needsBMC && bmcWorks
	bySettings := off != nil && off(&s.env.Policy) && !i.Stop
	stopIsDue := n.KeptOff != nil && n.KeptOff.Stage == node.OffDue
	cut = cut || stopIsDue && !serves // P15: it does not wait for the clean-up
	wanted := cut || bySettings || strandsInstaller(n, i, s.env.Facts.Drivers)
	canGoOff := n.PowerState == node.PowerOn && !n.DisablePowerOff
	powerOff := useBMC && wanted && canGoOff
	if needsBMC && wanted && !powerOff { // pruneAtBMC drops it if the machine is off, or must stay on
		s.noteLeft(node.LeftOn, bmcHasFailed)
	}
	if needsBMC && i.Inserted && !bmcWorks {
		s.noteLeft(node.LeftCD, bmcHasFailed)
	}
	var steps []node.StepSpec
	if useBMC && i.Inserted {
		steps = append(steps, *node.CoreParts[node.PartEject].Step)
	}
	steps = append(steps, s.env.Facts.Drivers.HookStep(s.n, node.AfterFailure, node.StepCleanUp)...)
	switch {
	case steps != nil:
		if powerOff {
			steps = slices.Insert(steps, 0, node.StepSpec{Interface: "power", Step: "power_off"})
		}
		s.begin(node.Intent{Verb: node.VerbSteps, Cleanup: true, Steps: steps})
	case powerOff:
		s.openPower(node.PowerOff, 0, false)
		n.Intent.Cleanup = true
	}
}

// backToInstance boots the instance after an aborted service, so that "active" is true.
func (s *step) backToInstance() {
	if n := s.n; n.ProvisionState == node.Active && n.DriverInternalInfo[node.LeftInRamdiskKey] == true {
		n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.LeftInRamdiskKey)
		s.begin(node.Intent{Verb: node.VerbSteps, Agent: true, Steps: []node.StepSpec{{Step: node.StepBack}}})
	}
}
