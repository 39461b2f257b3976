// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "cmp"

// Learned is what a step has found out.
type Learned struct {
	Steps      []StepSpec     // what an agent offers, in the order of its answer
	Internal   map[string]any // for driver_internal_info; nil deletes a key
	Inspection *Inspection    // result of an out-of-band inspection; nil = none
	RaidConfig map[string]any // current disk configuration; nil = unknown
	BIOS       []BIOSSetting  // the complete list; nil = unknown

	Firmware   []FirmwareComponent // merged into the known ones by Component
	Nameplate  *Nameplate          // nil = unknown
	BootMode   string              // "" = unknown
	SecureBoot *bool               // nil = unknown
	BootStaged bool                // one of the two was set and does not show yet

	Agent *FoundAgent // result of StepFindAgent

	Then    []StepSpec // follow-ups that run next
	Warning string     // for last_error: what the step had to leave undone; the flow continues
	Edits   any        // changes to the node's ports and volume targets, in the caller's form; the rules only pass them on
}

// learn stores a step's findings.
func (s *step) learn(l *Learned) error {
	if l == nil {
		return nil
	}
	n := s.n
	upgraded := otherManagers(n.DriverInternalInfo[HardwareManagers], l.Internal[HardwareManagers])
	for k, v := range l.Internal {
		if v == nil {
			n.DriverInternalInfo = Without(n.DriverInternalInfo, k)
		} else {
			n.DriverInternalInfo = With(n.DriverInternalInfo, k, v)
		}
	}
	if l.Warning != "" {
		s.fail("conductor", "%s", l.Warning)
	}
	s.learnBootSettings(l)
	if l.BootStaged && n.Intent != nil {
		n.Intent.ChecksBoot = true
	}
	s.followUp(l.Then)
	if l.RaidConfig != nil {
		s.learnRAID(l.RaidConfig)
	}
	if l.Inspection != nil && s.env.Facts.Findings != nil {
		if l.Inspection.PortsOnly {
			s.acceptPorts()
			return nil
		}
		return s.acceptFindings(n.Intent)
	}
	if i := n.Intent; len(i.Steps) > 0 && i.Steps[0].Step == StepPlan {
		if _, again := i.Steps[0].Args["again"]; again && upgraded && s.cleansAutomatically(i) {
			if err := s.restartCleaning(i, i.Steps[1:]); err != nil {
				return err
			}
		}
		return s.plan(i, l.Steps)
	}
	return nil
}

// Nameplate is what a BMC reports about its machine without a boot. A zero field is unknown.
type Nameplate struct {
	Vendor, Model, Serial string
	CPUs, MemoryMB        int
	BMCVersion            string // from a driver without a firmware interface
	Board                 bool   // the machine has no name of its own, so these are the mainboard's
	Missing               string // why it is incomplete
}

// Summary is the part of a machine's hardware that selectors and columns read. Every node keeps it in memory, so it is small and bounded.
// A zero field is unknown.
type Summary struct {
	Vendor, Model, Serial string            `json:",omitzero"`
	CPUs, MemoryMB        int               `json:",omitzero"` // CPUs counts threads
	Firmware              []FirmwareVersion `json:",omitzero"` // sorted by Component
}

// FirmwareVersion is the version that one component runs.
type FirmwareVersion struct {
	Component, Version string
	Device             string `json:",omitzero"` // model of a network adapter
}

// AnyNIC stands for the components of all network adapters.
const AnyNIC = "nic"

// IsNIC reports whether a component is a network adapter: nic:ID.
func IsNIC(component string) bool {
	return len(component) > len("nic:") && component[:len("nic:")] == "nic:"
}

// IsComponent reports whether a name has the form of a component with firmware.
func IsComponent(name string) bool { return name == "bios" || name == "bmc" || IsNIC(name) }

var unknownHardware Summary

// Summary returns the node's Hardware, or an empty one. It must not be changed.
func (n *Node) Summary() *Summary { return cmp.Or(n.Hardware, &unknownHardware) }

type (
	// RefreshHardware is POST x/nodes/NODE/hardware/refresh: the owner reads nameplate and firmware from the BMC, without the lock. Reply: nil.
	RefreshHardware struct{}
	// RecordHardware has the actor store such a reading, if there is one, and derive the Summary again. Reply: nil.
	RecordHardware struct {
		Base    uint64 // the node's Outer before the reading
		Learned *Learned
	}
)

// MsgName names the message.
func (RefreshHardware) MsgName() string { return "RefreshHardware" }
func (RecordHardware) MsgName() string  { return "RecordHardware" }

func (RecordHardware) Manner() Manner { return told("refresh hardware") }

// apply refuses a reading that an update or a new BMC address may have overtaken.
func (m RecordHardware) apply(s *step) (Decision, error) {
	if s.n.Outer != m.Base || s.n.Intent != nil || s.n.Paused != nil {
		return Decision{}, refuse(m.MsgName(), s.n, Conflict, "Node %s changed while its hardware was read. Try again.", s.n.UUID)
	}
	return s.commit()
}
