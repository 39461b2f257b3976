// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"ferrite/httpapi/internal/obstacle"
	"ferrite/node"
	"ferrite/node/gate"
)

// Fate is what a request does to a disk.
type Fate string

// Fates of a disk.
const (
	Spared  Fate = "spared"
	AtRisk  Fate = "at risk"
	Erased  Fate = "erased"
	Written Fate = "written"
)

// Disk is a disk of the inventory with its fate.
type Disk struct {
	Fate      Fate   `json:"fate"`
	Protected bool   `json:"protected"`
	Name      string `json:"name"`
	Model     string `json:"model"`
	SizeBytes int64  `json:"size_bytes"`
	Serial    string `json:"serial"`
	Transport string `json:"transport"`
}

// Loss is what a request costs one machine. Package client documents the fields.
type Loss struct {
	InUse        bool `json:"in_use"`
	Lost         bool `json:"lost"`
	StopsSystem  bool `json:"stops_system"`
	DestroysData bool `json:"destroys_data"`
	Starts       bool `json:"starts,omitempty"`

	DisksKnown         bool   `json:"disks_known"`
	Disks              []Disk `json:"disks"`
	ErasesUnknownDisks bool   `json:"erases_unknown_disks"`

	Image string `json:"image,omitempty"`

	Firmware []string `json:"firmware"`
	Warnings []string `json:"warnings"`
	Refusal  string   `json:"refusal"`

	Obstacles []obstacle.Obstacle `json:"obstacles,omitempty"`

	Unchanged bool `json:"unchanged,omitempty"`

	Notices []Notice `json:"-"` // the plan lists them apart from its groups

	deploys   bool
	installer bool                    // it deploys by an installer
	resets    bool                    // a reset takes the place of each power-off
	cutsPower bool                    // even of a machine that runs no system
	stepsStop func(child string) bool // by UUID; nil = the request has no steps
}

// Refused is the loss of a node that refuses the request. n is nil if there is no such node.
func Refused(n *node.Node, why string) Loss {
	return Loss{InUse: n != nil && n.InUse(), Refusal: why}
}

// Of returns what some acts cost a machine, apart from its disks and firmware.
func Of(n *node.Node, acts gate.Acts) Loss {
	cutsPower := acts.Has(gate.Cuts) // the end of an instance does not imply that: deploy interface "fake" switches nothing
	l := Loss{InUse: n.InUse(), StopsSystem: cutsPower && runs(n), cutsPower: cutsPower}
	l.Lost = l.InUse && acts.Harm() == gate.TearsDown
	l.DestroysData = l.Lost && !acts.Has(gate.Forgets)
	if l.InUse && acts.Has(gate.Forgets) {
		l.Warnings = append(l.Warnings, "The machine stays as it is, and nothing records any longer that it is in use.")
	}
	if acts != gate.Reads {
		l.noteNewMachine(n)
	}
	return l
}

// runs reports whether a machine runs a system other than an agent that waits for work.
func runs(n *node.Node) bool {
	if n.PowerState == node.PowerOn {
		return n.Standby == nil
	}
	return n.PowerState != node.PowerOff && n.InUse()
}
