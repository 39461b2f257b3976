// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"

	"ferrite/node"
	"ferrite/node/internal/stake"
)

// learn stores a step's findings.
func (s *step) learn(l *node.Learned) error {
	if l == nil {
		return nil
	}
	n := s.n
	upgraded := otherManagers(n.DriverInternalInfo[node.HardwareManagers], l.Internal[node.HardwareManagers])
	for k, v := range l.Internal {
		if v == nil {
			n.DriverInternalInfo = node.Without(n.DriverInternalInfo, k)
		} else {
			n.DriverInternalInfo = node.With(n.DriverInternalInfo, k, v)
		}
	}
	if l.BootOptions {
		s.recordBootServers()
	}
	s.recordAgent(l.Machine)
	if l.Task != nil {
		n.Guard.Record(*l.Task)
	}
	if l.Warning != "" {
		s.fail("conductor", "%s", l.Warning)
	}
	if l.Note != "" {
		s.history("conductor", l.Note, false)
	}
	s.learnBootSettings(l)
	if l.BootStaged && n.Intent != nil {
		n.Intent.ChecksBoot = true
	}
	s.followUp(l.Then)
	if l.RaidConfig != nil {
		s.learnRAID(l.RaidConfig)
		s.changeDisks((*stake.Disks).Rearranged)
	}
	if l.Inspection != nil && s.env.Facts.Findings != nil {
		if l.Inspection.PortsOnly {
			s.acceptPorts()
			return nil
		}
		return s.acceptFindings(n.Intent)
	}
	if i := n.Intent; len(i.Steps) > 0 && i.Steps[0].Step == node.StepPlan {
		if _, again := i.Steps[0].Args["again"]; again && upgraded && s.cleansAutomatically(i) {
			if err := s.restartCleaning(i, i.Steps[1:]); err != nil {
				return err
			}
		}
		return s.plan(i, l.Steps)
	}
	return nil
}

// onHealthSample records the health. A sample for an older record is dropped, and the next reading brings another (P3).
func (s *step) onHealthSample(m node.HealthSample) (node.Decision, error) {
	was := s.n.Health
	if m.Rev != s.old.Rev || m.Health == was || s.n.Intent != nil {
		return node.Decision{}, nil
	}
	s.n.Health = m.Health
	if was != "" || m.Health != "OK" {
		s.history("monitoring", fmt.Sprintf("Hardware health changed from %s to %s", cmp.Or(was, "unknown"), cmp.Or(m.Health, "unknown")), m.Health == "Critical")
	}
	return s.commit()
}

// onRecordHardware refuses a reading that an update or a new BMC address may have overtaken.
func (s *step) onRecordHardware(m node.RecordHardware) (node.Decision, error) {
	if s.n.Outer != m.Base || s.n.Intent != nil || s.n.Paused != nil {
		return node.Decision{}, node.Refuse(m.MsgName(), s.n, node.Conflict, "Node %s changed while its hardware was read. Try again.", s.n.UUID)
	}
	return s.commit()
}
