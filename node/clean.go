// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

func (s *step) startProvide(op string, _ SetProvision) error {
	n := s.n
	if n.Retired {
		return refuse(op, n, Invalid, "Node %s is retired: wanted a node in service; unset retired first.", n.UUID)
	}
	if n.Maintenance && !s.env.Policy.ProvisionMaintenance {
		return s.inMaintenance(op)
	}
	if err := s.canClean(op); err != nil {
		return err
	}
	if err := s.event("provide", true, ""); err != nil {
		return err
	}
	s.openCleaning(s.autoSteps(), false)
	return nil
}

// autoSteps are the steps of automated cleaning, none where it is off (spec fsm.json automated_clean).
func (s *step) autoSteps() []StepSpec {
	if !s.autoCleans() {
		return nil
	}
	return s.withAgent(s.driverCleanSteps(), stepEnd)
}

// autoCleans reports whether automated cleaning is on: the node's setting overrides the policy.
func (s *step) autoCleans() bool {
	if s.n.AutomatedClean != nil {
		return *s.n.AutomatedClean
	}
	return s.env.Policy.AutomatedClean
}

// openCleaning starts the steps of a node that has just entered cleaning.
func (s *step) openCleaning(steps []StepSpec, manual bool) {
	i := Intent{Verb: VerbClean, Steps: steps, Manual: manual}
	s.begin(i)
	s.showStep(&i)
}

func (s *step) startClean(op string, m SetProvision) error {
	if s.n.Maintenance {
		return s.inMaintenance(op)
	}
	if r := s.env.Facts.PowerInvalid; r != "" {
		return refuse(op, s.n, Invalid, "%s", r)
	}
	if err := s.event("clean", true, Manageable); err != nil {
		return err
	}
	steps := m.CleanSteps
	if !m.DisableRamdisk {
		steps = s.withAgent(steps, stepEnd)
	}
	s.openCleaning(steps, true)
	return nil
}

func (s *step) startService(op string, m SetProvision) error {
	if s.n.Maintenance {
		return s.inMaintenance(op)
	}
	steps := m.ServiceSteps
	if !m.DisableRamdisk {
		steps = s.withAgent(steps, stepBack)
	}
	return s.flow("service", Intent{Verb: VerbService, Steps: steps})
}

// canClean refuses to make a machine available uncleaned where the operator expects an agent to wipe it: one has run on it before, or
// default_deploy_interface asks for one. Other nodes without a ramdisk only go through the states, and their history says so.
func (s *step) canClean(op string) error {
	n, f := s.n, s.env.Facts
	expected := n.DriverInternalInfo[agentHeartbeat] != nil || s.env.Policy.Defaults["deploy"] == n.Interfaces["deploy"]
	if !expected || !s.autoCleans() || !f.Drivers.Of(n, "deploy").Agent || f.RamdiskInvalid == "" {
		return nil
	}
	return refuse(op, n, Invalid, "Node %s cannot be cleaned: %s. Set them, or switch automated_clean off.", n.UUID, f.RamdiskInvalid)
}
