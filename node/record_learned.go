// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Learned is what a step has found out.
type Learned struct {
	Steps      []StepSpec     // what an agent offers, in the order of its answer
	Internal   map[string]any // for driver_internal_info; nil deletes a key
	Task       *BMCTask       // the BMC's work as the driver has seen it; nil = no news
	Inspection *Inspection    // result of an out-of-band inspection; nil = none
	RaidConfig map[string]any // current disk configuration; nil = unknown
	BIOS       []BIOSSetting  // the complete list; nil = unknown

	PendingBIOS map[string]string // with BIOS: the values that the next boot changes

	Firmware   []FirmwareComponent // merged into the known ones by Component
	Inventory  *FirmwareInventory  // all firmware that the BMC lists; nil = not read
	Nameplate  *Nameplate          // nil = unknown
	BootMode   string              // "" = unknown
	SecureBoot *bool               // nil = unknown
	BootStaged bool                // one of the two was set and does not show yet

	BootOptions bool // the DHCP options now name Facts.BootServers

	Disks *DiskReport // nil = no news

	Agent   *FoundAgent // result of StepFindAgent
	Machine *AgentSeen  // nil = no agent was compared with the node

	Then    []StepSpec // follow-ups that run next
	Warning string     // for last_error: what the step had to leave undone; the flow continues
	Note    string     // for the history
	Edits   any        // changes to the node's ports and volume targets, in the caller's form; the rules only pass them on
}
