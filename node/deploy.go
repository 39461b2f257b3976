// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "cmp"

func (s *step) startDeploy(op string, m SetProvision) error {
	n := s.n
	verb := opens(n.ProvisionState, m.fsmEvent())
	if n.Maintenance { // target "deploy" comes here with it
		return s.inMaintenance(op)
	}
	if err := s.detectDeploy(op); err != nil {
		return err
	}
	if d := s.env.Facts.Drivers; !d.Serves(n, "deploy") {
		return refuse(op, n, Invalid, "Failed to validate deploy or power info for node %s. Error: %s", n.UUID, d.unbuilt(n, "deploy"))
	}
	if r := cmp.Or(s.env.Facts.PowerInvalid, s.env.Facts.TemplateInvalid); r != "" {
		return refuse(op, n, Invalid, "Failed to validate deploy or power info for node %s. Error: %s", n.UUID, r)
	}
	if m.Configdrive != nil {
		n.InstanceInfo = With(n.InstanceInfo, "configdrive", m.Configdrive)
	}
	ramdisk := s.env.Facts.RamdiskInvalid
	if s.markNetboot(); n.netboots() || n.rootVolume() != "" {
		ramdisk = ""
	}
	if r := cmp.Or(ramdisk, s.env.Facts.ImageInvalid); r != "" && s.env.Facts.Drivers.Of(n, "deploy").Agent {
		return refuse(op, n, Invalid, "Failed to validate deploy or power info for node %s. Error: %s", n.UUID, r)
	}
	s.pinBootMode()
	s.forgetDisplaced()
	steps := s.deploySteps(m.DeploySteps)
	if err := s.checkIsolation(op, steps); err != nil {
		return err
	}
	return s.flow(m.fsmEvent(), Intent{Verb: verb, Agent: n.rootVolume() != "", Steps: steps})
}

// Asked returns the node with the request's config drive and images, for checks ahead of the request.
func (m SetProvision) Asked(n *Node) *Node {
	if len(m.Images) > 0 || m.Resolved != nil || n.DriverInternalInfo[resolvedImage] != nil {
		n = n.Clone()
		m.recordImages(n)
	}
	if m.Configdrive == nil {
		return n
	}
	return n.WithDrive(m.Configdrive)
}

// MaxEditableDrive is the size as JSON up to which a PATCH or an inspection rule can change a part of a stored config drive.
const MaxEditableDrive = 1 << 20

// StoredDrive returns the reference to a config drive that lies outside the record (L7).
func (n *Node) StoredDrive() (Large, bool) {
	ref, ok := n.InstanceInfo["configdrive"].(Large)
	return ref, ok
}

// DriveError is a driver's report that a deployment cannot use its config drive.
type DriveError struct {
	Err  error
	Busy bool // the drive could not be checked now; it may be good
}

func (e DriveError) Error() string { return e.Err.Error() }

func (e DriveError) Unwrap() error { return e.Err }

// WithDrive returns a copy of the node with another value for its config drive.
func (n *Node) WithDrive(drive any) *Node {
	n = n.Clone()
	n.InstanceInfo = With(n.InstanceInfo, "configdrive", drive)
	return n
}

func (s *step) startTearDown(op string, _ SetProvision) error {
	if r := s.env.Facts.PowerInvalid; r != "" {
		return refuse(op, s.n, Internal, "Failed to validate power driver interface for node %s. Error: %s", s.n.UUID, r)
	}
	if err := s.canClean(op); err != nil {
		return err
	}
	if len(s.n.DeployStep)+len(s.n.ServiceStep) > 0 { // the waiting flow ends here
		s.n.DeployStep, s.n.ServiceStep = nil, nil
	}
	s.forgetDisplaced()
	i, d := Intent{Verb: VerbTearDown}, s.env.Facts.Drivers
	if installed := s.expectsAgent() && (d.Of(s.n, "deploy").Agent || !d.Serves(s.n, "deploy")); installed || s.agentWorks() || s.n.netboots() {
		i.Steps, i.Agent = []StepSpec{{Step: stepEnd}}, true // the instance ends, also if there is no ramdisk to clean after it
	} else if s.env.Facts.Volumes.Used { // they are detached only from a machine that is off
		i.Steps = []StepSpec{{Interface: "power", Step: "power_off"}}
	}
	if s.env.Facts.Volumes.Used && s.n.InstanceUUID != "" {
		s.n.DriverInternalInfo = With(s.n.DriverInternalInfo, VolumesInstance, s.n.InstanceUUID)
	}
	i.Steps = append(i.Steps, s.hookStep(TearDown, stepTearDown)...)
	if err := s.flow("delete", i); err != nil {
		return err
	}
	if s.n.ConsoleEnabled { // stays enabled, so that the next deployment restores it (spec console.md section 3)
		s.notice(Notice{Action: "console_stop", Status: Start, Node: s.snap()})
		s.notice(Notice{Action: "console_stop", Status: End, Node: s.snap()})
	}
	return nil
}

func (s *step) startAdopt(op string, _ SetProvision) error {
	_ = s.detectDeploy(op) // adoption installs nothing, so it need not fail for an interface that is disabled
	s.markNetboot()
	return s.flow("adopt", Intent{Verb: VerbAdopt})
}
