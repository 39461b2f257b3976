// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/node"
	"ferrite/node/placeholder"
)

// This file holds what verification finds against what the node's source has said (F6).

// meetMachine notes whether a machine runs at its verification, and holds the node if it is not the expected one.
func (s *step) meetMachine(m node.Done) {
	n := s.n
	n.Newcomer = node.NewcomerIdle
	if m.State == node.PowerOn {
		n.Newcomer = node.NewcomerRunning
	}

	expected := node.Text(n.DriverInfo[node.ExpectedSerialKey])
	n.DriverInfo = node.Without(n.DriverInfo, node.ExpectedSerialKey)
	if expected == "" || m.Learned == nil || m.Learned.Nameplate == nil {
		return
	}

	reported := placeholder.Drop(strings.TrimSpace(m.Learned.Nameplate.Serial))
	if cell.Contradicts(expected, reported) {
		why := node.WrongSerialReason(expected, reported)
		s.history("conductor", why, true)
		s.suspect(why)
	}
}

// skipCleaning lets a takeover make a node available as it is, once. Ironic's word does not cover what has happened here since.
func (s *step) skipCleaning(op string) error {
	if s.n.Newcomer == "" {
		return node.Refuse(op, s.n, node.Conflict, `Node %s may have been used since it came from Ironic: "provide" cleans it.`, s.n.UUID)
	}
	s.n.Newcomer = ""
	return nil
}

// announceSource tells subscribers of those parts of a new node that Ironic's API can only set by further requests.
func (s *step) announceSource() {
	announce := func(action string) {
		s.notice(node.Notice{Action: action, Status: node.Start, API: true})
		s.notice(node.Notice{Action: action, Status: node.End, API: true})
	}
	if len(s.n.Traits) > 0 {
		announce("update")
	}
	if s.n.MaintenanceReason != "" {
		announce("maintenance_set")
	}
}
