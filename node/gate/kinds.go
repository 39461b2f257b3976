// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gate

import "slices"

// Kind names a protection. The API shows these values, and records store them.
type Kind string

// The protections.
const (
	Quarantined Kind = "quarantined"

	// The stages of a BMC's work on firmware, BIOS settings or RAID volumes (S17).
	Flashing         Kind = "firmware_flow"          // a flow follows the work
	Guarded          Kind = "firmware_unfinished"    // the work has outlived its flow
	Staged           Kind = "firmware_staged"        // it waits for the machine's next boot
	StagedForRestart Kind = "firmware_needs_restart" // it waits for the BMC's restart
	UpdatesBMC       Kind = "firmware_of_bmc"        // in any stage: the BMC may restart by itself at its end

	OtherUpdate Kind = "firmware_of_other_tool" // P12

	WrongMachine    Kind = "wrong_machine"    // I3
	NewMachine      Kind = "new_machine"      // I4
	UnprovenMachine Kind = "unproven_machine" // I5, D1

	KeptOff Kind = "kept_off" // P15

	GoesOff        Kind = "power_off_pending"
	GoesOffStaged  Kind = "power_off_pending_staged" // and a restart of the BMC would begin to write the machine's firmware
	Enrolled       Kind = "enrolled_in_use"
	InUse          Kind = "in_use"
	Protected      Kind = "protected"
	Suspect        Kind = "may_be_in_use"
	Doubt          Kind = "doubt"
	Unread         Kind = "not_read"
	InstallerEnds  Kind = "installer_ends"
	InstallerRuns  Kind = "installer_runs"
	SecondWorks    Kind = "second_node_works"
	OurNetwork     Kind = "agent_network"
	TeardownLimit  Kind = "teardown_limit"
	NoPowerOff     Kind = "disable_power_off"
	Maintenance    Kind = "maintenance"
	Retired        Kind = "retired"
	SharedWithNode Kind = "shared_machine"
)

// About describes a protection to operators. Kinds that differ only in their stage share one.
type About struct {
	Kinds   []Kind
	Title   string
	Reason  string // sentences about the node that has it
	Ends    string // sentences
	Command string // that ends it; NODE stands for that node. "" = it ends by itself
}

// firmware are the stages in which a BMC's work binds other nodes.
var firmware = []Kind{Flashing, Guarded, Staged, StagedForRestart}

// abouts lists the protections, the most serious one first.
var abouts = []About{
	{
		Kinds: []Kind{Flashing, Guarded, Staged, StagedForRestart, UpdatesBMC}, Title: "firmware work",
		Reason: "The BMC is writing firmware or settings, or may be. Do not cut the power.",
		Ends: "It ends when the BMC shows the end of that work. Work that waits for a boot or for the BMC's restart lets you ask for that. " +
			"If the flow is over and you have checked on the BMC that nothing is written, release it.",
		Command: "ferrite node release NODE --guard --allow power-cut",
	},
	{
		Kinds: []Kind{OtherUpdate}, Title: "another tool's update",
		Reason: "The BMC has shown a running firmware write of another tool, and not yet its end. A power cut can destroy the board.",
		Ends: "It ends after two hours, or when the power sync, which skips nodes in maintenance, sees that write end. " +
			`To cut the power now, run "ferrite node power off NODE --allow broken-update" (allow_broken_update in the API).`,
	},
	{
		Kinds: []Kind{KeptOff}, Title: "kept off",
		Reason:  "An operator keeps the machine off.",
		Ends:    "An operator ends that with a restore, which starts the machine if it ran.",
		Command: "ferrite node power restore NODE",
	},
	{
		Kinds: []Kind{Quarantined}, Title: "quarantined",
		Reason:  "The node is quarantined, because Ferrite's own rules have failed on it.",
		Ends:    "Report the error, and release the node.",
		Command: "ferrite node release NODE --allow unknown-state",
	},
	{
		Kinds: []Kind{WrongMachine}, Title: "wrong machine",
		Reason:  "The BMC's address leads to another machine than before.",
		Ends:    "It ends when the node's own machine answers again, when you correct the address, or when you accept the other machine by the serial number on its label.",
		Command: "ferrite node accept NODE --machine SERIAL",
	},
	{
		Kinds: []Kind{NewMachine}, Title: "new machine",
		Reason:  "The BMC's new address leads to another machine than the old one did.",
		Ends:    "Correct the address if it is mistyped, or accept the machine by the serial number on its label.",
		Command: "ferrite node accept NODE --machine SERIAL",
	},
	{
		Kinds: []Kind{UnprovenMachine}, Title: "unproven machine",
		Reason: "The machine has a new board, and has yet to show a port or a disk of this node. " +
			"Until then, only work that boots an agent or from the network may change its disks. " +
			"If the BMC's address was changed, no firmware is written either.",
		Ends:    "It ends when an agent has run on the node's machine, or when you accept the machine by the serial number on its label.",
		Command: "ferrite node accept NODE --machine SERIAL",
	},
	{
		Kinds: []Kind{Enrolled}, Title: "enrolled as in use",
		Reason:  "The machine was in use when it was enrolled.",
		Ends:    "Adopt the node, or unset retired if the machine is free.",
		Command: "ferrite node set NODE retired=false",
	},
	{
		Kinds: []Kind{Protected}, Title: "protected",
		Reason:  "The node is protected.",
		Ends:    "Ask the person who protected it, then unset the flag.",
		Command: "ferrite node set NODE protected=false",
	},
	{
		Kinds: []Kind{InUse}, Title: "in use",
		Reason: "The machine is in use.",
		Ends: "Use lasts from a deployment or an adoption until the teardown, also through a rebuild that fails. " +
			"If two nodes have one machine, correct the address of one, or delete it.",
	},
	{
		Kinds: []Kind{Suspect}, Title: "may be in use",
		Reason:  "The machine may be in use, although its record does not say so.",
		Ends:    "Check the machine. Adopt the node if it is in use, and then unset maintenance.",
		Command: "ferrite node maintenance off NODE",
	},
	{
		Kinds: []Kind{Doubt}, Title: "doubt",
		Reason:  "The data folder may be older than the machines.",
		Ends:    `"ferrite doubt show" gives the evidence. Check it, and lift the doubt for the whole cluster.`,
		Command: "ferrite doubt lift",
	},
	{
		Kinds: []Kind{Unread}, Title: "not read yet",
		Reason: "The machine has not been read since a restore or doubt, so it may be in use.",
		Ends:   "The next power sync ends it. Without the power sync, a request to switch the machine on reads it.",
	},
	{
		Kinds: []Kind{InstallerEnds}, Title: "installer is ending",
		Reason: "The installer has made its last call, and may still be writing.",
		Ends:   "It ends when the node is active, or the deployment is aborted.",
	},
	{
		Kinds: []Kind{InstallerRuns}, Title: "installer is running",
		Reason:  "An installer runs, and switches the machine off or reboots it when it ends.",
		Ends:    "Wait until the installation has ended, or abort it.",
		Command: "ferrite node provision abort NODE",
	},
	{
		Kinds: []Kind{SecondWorks}, Title: "second node at work",
		Reason:  "It is deploying, cleaning, inspecting, rescuing or servicing the machine.",
		Ends:    "Wait until that work has ended, or abort it.",
		Command: "ferrite node provision abort NODE",
	},
	{
		Kinds: []Kind{GoesOff, GoesOffStaged}, Title: "power-off pending",
		Reason: "A power-off was sent, and the machine has not been seen off yet. It could go down while firmware is written.",
		Ends:   "It ends when the machine is seen off, as after a power-off or reboot that succeeds, or else after soft_power_off_timeout.",
	},
	{
		Kinds: []Kind{OurNetwork}, Title: "in the agent's network",
		Reason: "The machine may be in the agent's network, where the system on its disk must not start.",
		Ends:   "It ends with the flow, or with the clean-up after it, which is repeated until Neutron answers.",
	},
	{
		Kinds: []Kind{TeardownLimit}, Title: "teardown limit",
		Reason:  "The cluster has reached its limit on tearing down machines in use.",
		Ends:    "An admin lifts it for the whole cluster.",
		Command: "ferrite teardown-limit lift",
	},
	{
		Kinds: []Kind{NoPowerOff}, Title: "disable_power_off",
		Reason:  "The node has disable_power_off set.",
		Ends:    "Reboot the machine instead, or unset the flag.",
		Command: "ferrite node set NODE disable_power_off=false",
	},
	{
		Kinds: []Kind{Maintenance}, Title: "maintenance",
		Reason:  "The node is in maintenance.",
		Ends:    "Unset it when its reason is gone.",
		Command: "ferrite node maintenance off NODE",
	},
	{
		Kinds: []Kind{Retired}, Title: "retired",
		Reason:  "The node is retired.",
		Ends:    "Unset the flag to put the node back into service.",
		Command: "ferrite node set NODE retired=false",
	},
	{
		Kinds: []Kind{SharedWithNode}, Title: "shared machine",
		Reason: "Another node has the same machine, and may want it in another power state.",
		Ends:   "Correct the address of one of the nodes, or delete it.",
	},
}

// ranks has the position of each kind in abouts.
var ranks = func() map[Kind]int {
	ranks := map[Kind]int{}
	for rank, about := range abouts {
		for _, kind := range about.Kinds {
			ranks[kind] = rank
		}
	}
	return ranks
}()

// About describes the protection.
func (k Kind) About() About { return abouts[ranks[k]] }

// IsFirmware reports whether the protection is a stage of a BMC's work.
func (k Kind) IsFirmware() bool { return slices.Contains(abouts[ranks[Flashing]].Kinds, k) }

// IsIdentity reports whether the protection is about a machine that answers in place of the node's own.
func (k Kind) IsIdentity() bool { return k == WrongMachine || k == NewMachine }
