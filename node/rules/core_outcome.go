// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"slices"

	"ferrite/node"
	"ferrite/node/internal/belief"
	"ferrite/node/internal/stake"
)

// onDone delivers the outcome of an effect to the operation that asked for it. An outcome of another operation or phase is stale and
// changes nothing; neither does one that reaches a conductor that no longer holds the operation (S4).
func (s *step) onDone(m node.Done) (node.Decision, error) {
	i := s.n.Intent
	if p := s.n.Paused; i == nil && p != nil && p.ID == m.Op && p.Count == m.Count {
		return s.woken(m)
	}
	if i == nil || i.ID != m.Op || i.Count != m.Count || !s.mine(i.Owner) {
		return node.Decision{}, nil
	}
	if m.NotBegun { // L6
		return s.notBegun(m)
	}
	s.sighted(i, m.Sight)
	if p, _ := i.CurrentPart(); p.Declared && m.Task != "" { // not every state can wait, and the next part relies on this one
		m.Task, m.Err = "", "the driver has left it running: wanted it finished"
	}
	if preparesPower(i) { // the outcome says nothing about the power
		return s.powerPrepared(m)
	}
	if s.awaitsFileLocked(i, &m) {
		return s.commit()
	}
	s.recordStray(m.Stray)
	belief.Resolved(s.n, m.Address)
	s.proved(i, m)
	s.countLogin(m)
	s.readByOperation(i, m)
	if m.OtherWay && s.mayResetInstead(i) {
		return s.resetInstead(i, m.Err)
	}
	return operations[i.Verb].done(s, m)
}

// verifyDone ends manage from enroll (spec power.md section 8). A reading of "error" is a failure.
func (s *step) verifyDone(m node.Done) (node.Decision, error) {
	n := s.n
	n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.PasswordDemandKey)
	if m.Demanded {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.PasswordDemandKey, any(true))
	}

	cause := m.ReadErr
	if cause == "" {
		cause = m.Err
	}
	if cause == "" && m.State == node.PowerError {
		cause = "the BMC answered with a power state that is neither on nor off"
	}
	if cause != "" {
		return s.failFlow(m.Cause, "Failed to get power state for node %s. Error: %s", n.UUID, cause)
	}
	n.PowerState = m.State
	s.learnBootSettings(m.Learned)
	if m.Machine != nil && !n.Machine.AskedBMC() { // the driver has compared a known one
		s.recordMachine(*m.Machine, node.Signs{Power: m.State})
	}
	s.meetMachine(m)
	if v, _ := n.Properties["vendor"].(string); v == "" && m.Vendor != "" {
		n.Properties = node.With(n.Properties, "vendor", m.Vendor)
	}
	if i, steps := n.Intent, s.env.Facts.VerifySteps; len(steps) > 0 {
		i.Verb, i.Agent = node.VerbVerifySteps, false // they send commands, so a takeover must wait for their permits (S11)
		s.startSteps(i, steps)
		s.next(s.nextStep(i))
	} else {
		n.Intent = nil
		if err := s.event("done", false, ""); err != nil {
			return node.Decision{}, err
		}
	}
	s.share(s.env.Facts.Shared)
	return s.commit()
}

// tearDown is the step of the driver, and then cleaning.
func (s *step) tearDown(i *node.Intent) node.Effect {
	if s.n.ProvisionState == node.Deleting && len(i.Steps) == 0 {
		return only("deploy", "tear_down")(s, i)
	}
	return s.nextStep(i)
}

func (s *step) tearDownDone(m node.Done) (node.Decision, error) {
	if s.n.ProvisionState == node.Deleting {
		return s.tornDown(m)
	}
	return s.stepDone(m)
}

// tornDown moves from deleting to cleaning. Instance data is cleared also when tear down failed.
func (s *step) tornDown(m node.Done) (node.Decision, error) {
	n, i := s.n, s.n.Intent
	releases := slices.ContainsFunc(i.Steps, func(st node.StepSpec) bool { return st.Is("", node.StepTearDown) })
	if !releases && !i.Pending(node.PartEject) { // those parts need to know the instance
		s.clearInstance()
	}
	failed := cmp.Or(m.Err, m.ReadErr)
	if want := i.Switches(); want != "" {
		s.switched(want, m, failed)
	}
	if i.StaysOn {
		s.forgetAgent()
	}
	if p, _ := i.CurrentPart(); failed == "" && p.Declared {
		if err := s.learn(m.Learned); err != nil {
			failed = err.Error()
		}
	}
	if failed != "" {
		return s.failFlow(m.Cause, "Failed to tear down node %s. Error: %s", n.UUID, failed)
	}
	if s.nextPart(i) {
		return s.proceed()
	}
	s.clearInstance()
	if err := s.event("clean", true, ""); err != nil {
		return node.Decision{}, err
	}
	return s.cleanAfterTearDown(i)
}

// restoreConsole announces that an enabled console is back, right before event done (spec console.md section 3). Its line has stayed
// open, unless it is being restored anyway.
func (s *step) restoreConsole() {
	if !s.n.ConsoleEnabled || s.n.ConsoleError != "" {
		return
	}
	s.notice(node.Notice{Action: "console_restore", Status: node.Start, Node: s.snap()})
	s.notice(node.Notice{Action: "console_restore", Status: node.End, Node: s.snap()})
}

// flowDone takes the outcomes of adopt, inspect, rescue and unrescue, which have a single step unless an agent does the work.
func (s *step) flowDone(m node.Done) (node.Decision, error) {
	n, verb := s.n, s.n.Intent.Verb
	if len(n.Intent.Steps) > 0 {
		return s.stepDone(m)
	}
	if m.Err != "" {
		return s.failFlow(m.Cause, "Failed to %s node %s: %s", verb, n.UUID, m.Err)
	}
	if i := n.Intent; m.Task != "" { // the step continues remotely and is polled
		i.Task = m.Task
		s.startSteps(i, []node.StepSpec{operations[verb].effect(s, i).Step})
		return s.pause(node.WaitTask)
	}
	if err := s.learn(m.Learned); err != nil {
		return s.failFlow("", "Failed to %s node %s: %s", verb, n.UUID, err)
	}
	return s.proceed() // inspection rules may have added steps
}

// clearInstance forgets the instance, as every tear down does, failed ones too (spec fsm.json instance_uuid.deploy).
func (s *step) clearInstance() {
	n := s.n

	// What an earlier version knew of the root disk must outlast the instance (D3). But a restore reads no inventory,
	// and a record without it would hide which disks the names in the skip list mean (D2).
	mayLackInventory := n.Unread && s.env.Facts.Disks == nil
	if n.KnownDisks() == "" && !mayLackInventory {
		s.storeDisks(stake.RecallDisks(n, s.env.Facts.Disks))
	}
	n.InstanceInfo, n.InstanceUUID, n.InstanceName, n.AllocationUUID = map[string]any{}, "", "", ""
	n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.DeployedKey, "root_uuid_or_disk_id", "deploy_boot_mode", "is_whole_disk_image", node.RamdiskInstanceKey, node.VolumeInstanceKey, node.LeftInRamdiskKey)
	n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.RequestDigestsKey, node.ClaimedMediaKey, node.DeploymentIDKey)
	n.Installer = nil
}

// failFlow ends work on a provision state by event fail (spec flows.md section 1, Failure results). A clean or service
// step that was running leaves the machine in an unknown state: maintenance and a fault; cause Unsupported says that it
// never ran. Manual cleaning keeps its target.
func (s *step) failFlow(cause node.Kind, format string, args ...any) (node.Decision, error) {
	n, from, target := s.n, s.n.ProvisionState, s.manualTarget()
	running, i := false, cmp.Or(n.Intent, n.Paused)
	if i != nil {
		if i.Agent { // the next flow boots a new agent
			n.DriverInternalInfo = wipeAgent(n.DriverInternalInfo)
		}
		running = len(i.Steps) > 0 && i.Steps[0].Interface != "" && cause != node.Unsupported
	}
	n.Intent = nil
	if from == node.Adopting {
		n.PowerState = node.PowerUnknown // spec takeover.md section 6, Adoption
	}
	if from == node.Deleting {
		s.clearInstance()
	}
	if err := s.event("fail", false, target); err != nil {
		return node.Decision{}, err
	}
	n.CleanStep, n.DeployStep, n.ServiceStep = nil, nil, nil
	s.fail(from.Flow().History, format, args...)
	if fault := from.Flow().Fault; running && setsFault(&s.env.Policy, fault, i.Steps[0]) {
		n.AddHold(node.Hold{Kind: node.HoldStep, Reason: n.LastError, Fault: fault})
	}
	s.settleBMCTask(i, cause)
	s.d.Notices[len(s.d.Notices)-1].Node = nil // the error notice includes last_error too
	s.leaveRamdisk(from, i, false)
	s.startAfterUpdate(from, i)
	return s.commit()
}

// setsFault reports whether the failure of a step gives its node the fault of the flow. The guard covers what a BMC may still do (S17),
// but only the maintenance covers what an agent may still do.
func setsFault(p *node.Policy, fault string, failed node.StepSpec) bool {
	waived := p.NoServiceFault && fault == node.FaultService && !failed.Agent
	return fault != "" && !waived
}

func verifyEffect(_ *step, i *node.Intent) node.Effect {
	return node.Effect{Kind: node.Verify, Phase: i.Phase, Class: node.Repeat}
}
