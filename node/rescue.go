// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"strings"
)

// RescuePassword is the argument of step rescue.rescue. It is sealed in the log and leaves the record with the step (L3).
const RescuePassword = "rescue_password"

// maxRescuePassword bounds the work of hashing, which grows with the square of the length.
const maxRescuePassword = 256

func (s *step) startRescue(op string, m SetProvision) error {
	if err := s.mayRescue(op); err != nil {
		return err
	}
	if strings.TrimSpace(m.RescuePassword) == "" {
		return refuse(op, s.n, Invalid, "A non-empty \"rescue_password\" is required when setting target provision state to rescue")
	}
	i := Intent{Verb: VerbRescue}
	if s.usesAgent(rescue) {
		if len(m.RescuePassword) > maxRescuePassword {
			return refuse(op, s.n, Invalid, "\"rescue_password\" has %d bytes: wanted at most %d.", len(m.RescuePassword), maxRescuePassword)
		}
		if r := cmp.Or(s.env.Facts.PowerInvalid, s.env.Facts.RescueInvalid); r != "" {
			return refuse(op, s.n, Invalid, "Failed to validate rescue or power info for node %s. Error: %s", s.n.UUID, r)
		}
		i.Steps = []StepSpec{{Step: stepBoot}, {Interface: "rescue", Step: "rescue", Args: map[string]any{RescuePassword: m.RescuePassword}}}
		i.Steps = append(i.Steps, s.hookStep(RamdiskStays, stepStay)...)
	}
	s.leaveInstance()
	return s.flow("rescue", i)
}

func (s *step) startUnrescue(op string, _ SetProvision) error {
	if err := s.mayRescue(op); err != nil {
		return err
	}
	i := Intent{Verb: VerbUnrescue}
	if s.usesAgent(rescue) {
		if err := s.env.Facts.Drivers.CheckBootMode(s.n); err != nil {
			return refuse(op, s.n, Invalid, "Failed to validate rescue or power info for node %s. Error: %s", s.n.UUID, err)
		}
		i.Steps = []StepSpec{{Step: stepBack}}
	}
	return s.flow("unrescue", i)
}

func (s *step) mayRescue(op string) error {
	if s.n.Maintenance {
		return s.inMaintenance(op)
	}
	return s.runs(op, "rescue")
}

// Rescues reports whether the ramdisk that the machine boots now is the rescue system.
func (n *Node) Rescues() bool { return n.ProvisionState.flow().rescue }
