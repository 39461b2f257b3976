// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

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
	if why := s.cleaningInvalid(); why != "" {
		return refuse(op, n, Invalid, "Node %s cannot be cleaned: %s.", n.UUID, why)
	}
	if err := s.event("provide", true, ""); err != nil {
		return err
	}
	var i Intent
	s.planCleaning(&i)
	s.openCleaning(i)
	return nil
}

func (s *step) autoCleans() bool { return s.env.Policy.AutoCleans(s.n) }

// AutoCleans reports whether automated cleaning is on: the node's setting overrides the policy.
func (p *Policy) AutoCleans(n *Node) bool {
	if n.AutomatedClean != nil {
		return *n.AutomatedClean
	}
	return p.AutomatedClean
}

// openCleaning starts the steps of a node that has just entered cleaning.
func (s *step) openCleaning(i Intent) {
	i.Verb = VerbClean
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
	steps := m.CleanSteps
	if s.env.Facts.Drivers.BootsRamdisk(s.n, m) {
		if err := s.checkRamdiskFlow(op); err != nil {
			return err
		}
		steps = s.withAgent(steps, stepEnd)
	} else if s.withoutAgent(); !m.DisableRamdisk {
		steps = s.offAgain(steps)
	}
	if err := s.event("clean", true, Manageable); err != nil {
		return err
	}
	s.openCleaning(Intent{Steps: steps, Manual: true})
	return nil
}

func (s *step) startService(op string, m SetProvision) error {
	if s.n.Maintenance {
		return s.inMaintenance(op)
	}
	i := Intent{Verb: VerbService, Steps: m.ServiceSteps}
	s.leaveInstance()
	switch {
	case s.env.Facts.Drivers.BootsRamdisk(s.n, m):
		if err := cmp.Or(s.checkRamdiskFlow(op), s.checkServiceSteps(op, i.Steps)); err != nil {
			return err
		}
		i.Steps = s.withAgent(i.Steps, stepBack)
	case s.n.DriverInternalInfo[leftInRamdisk] == true || s.n.Paused.endsInInstance(): // an earlier service has booted the ramdisk
		i.Steps, i.Agent = append(slices.Clone(i.Steps), StepSpec{Step: stepBack}), true
	default:
		s.withoutAgent()
	}
	return s.flow("service", i)
}

// RequireCleaning is the key of driver_info that forbids skipping automated cleaning for lack of a ramdisk.
const RequireCleaning = "require_cleaning"

// canClean refuses to make a machine available uncleaned where the operator expects an agent to wipe it.
func (s *step) canClean(op string) error {
	if why := s.lacksRunbook(); why != "" {
		return refuse(op, s.n, Invalid, "Node %s cannot be cleaned: %s.", s.n.UUID, why)
	}
	if d := s.env.Facts.Drivers; s.autoCleans() && !d.Serves(s.n, "deploy") && (s.expectsAgent() || s.env.Policy.Ramdisk) {
		return refuse(op, s.n, Invalid, "Node %s cannot be cleaned: %s Set deploy_interface (on an active node, in maintenance), or switch automated_clean off.",
			s.n.UUID, d.unbuilt(s.n, "deploy"))
	}
	if s.lacksRamdisk() {
		return refuse(op, s.n, Invalid, "Node %s cannot be cleaned: %s. Set them, or switch automated_clean off.", s.n.UUID, s.env.Facts.RamdiskInvalid)
	}
	return nil
}

// cleaningInvalid says which value of the node keeps automated cleaning from working; "" = none does. It never keeps an instance from
// being removed: the cleaning that follows fails instead, as in Ironic.
func (s *step) cleaningInvalid() string {
	if !s.autoCleans() || s.env.Facts.Runbook.DisableRamdisk {
		return ""
	}
	return s.ramdiskFlowInvalid()
}

// expectsAgent reports whether an agent has run on the machine before, or default_deploy_interface or RequireCleaning asks for one.
// Without a ramdisk other nodes go through the states as in 0.1.0, and their history says so.
func (s *step) expectsAgent() bool {
	n, usual := s.n, s.env.Policy.Defaults["deploy"]
	return n.DriverInternalInfo[agentHeartbeat] != nil || usual == n.Interfaces["deploy"] || usual == n.ConfiguredDeploy() ||
		strings.EqualFold(fmt.Sprint(n.DriverInfo[RequireCleaning]), "true")
}

// lacksRamdisk reports whether an agent should wipe the machine and cannot be booted.
func (s *step) lacksRamdisk() bool {
	f := s.env.Facts
	return s.expectsAgent() && s.autoCleans() && f.Drivers.Of(s.n, "deploy").Agent && f.RamdiskInvalid != ""
}
