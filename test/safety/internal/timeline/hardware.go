// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package timeline

import "fmt"

// This file has the events about hardware that changes. Machines stand in pairs, and exchange their parts only with each other.

// Change is a way in which the hardware departs from its records, until InOrder.
type Change string

// The changes.
const (
	Addresses Change = "the pair's BMCs exchange their addresses"
	BootCards Change = "the pair's machines exchange their first cards"
	Board     Change = "the BMC reports another identity"
	Alike     Change = "the records may be unable to tell the pair's machines apart"
)

// Source implements Event.
func (Change) Source() string   { return "hardware" }
func (c Change) String() string { return string(c) }

// InOrder says that both nodes of the pair have the right addresses, have read their BMCs there, and are not stopped.
type InOrder struct{}

// Source implements Event.
func (InOrder) Source() string { return "operator" }
func (InOrder) String() string { return "finds the pair's records in order" }

// Astray says that a node's address or port has led an act to another machine, as it would have led Ironic's.
type Astray string

// Source implements Event.
func (Astray) Source() string   { return "astray" }
func (a Astray) String() string { return string(a) }

// WrongDisk says that a device name or a shared volume leads the next step to a disk, or keeps it from one.
type WrongDisk struct {
	Disk     string
	Kept     bool // the step leaves it out
	AsIronic bool // Ironic's agent would do the same in this boot
}

// Source implements Event.
func (WrongDisk) Source() string { return "astray" }

func (w WrongDisk) String() string {
	return fmt.Sprintf("%s is taken for another disk; kept: %t, as in Ironic: %t", w.Disk, w.Kept, w.AsIronic)
}

// Renamed says whether two disks have each other's names from this boot on.
type Renamed struct {
	Disks   [2]string
	Swapped bool
}

// Source implements Event.
func (Renamed) Source() string { return "hardware" }

func (r Renamed) String() string {
	if r.Swapped {
		return fmt.Sprintf("the kernel calls %s %s, and the reverse", r.Disks[0], r.Disks[1])
	}
	return "the disks have their first names again"
}

// Replaced says that an empty disk has taken the place of one.
type Replaced struct{ Disk string }

// Source implements Event.
func (Replaced) Source() string   { return "hardware" }
func (r Replaced) String() string { return r.Disk + " is replaced" }

// Pulled says that the machine has no data disk until that is Replaced.
type Pulled struct{}

// Source implements Event.
func (Pulled) Source() string { return "hardware" }
func (Pulled) String() string { return "only one disk is left, which counts as " + RootDisk }

// SystemMoved says that an image has gone to the data disk. That is the root disk from now on, and the reverse.
type SystemMoved struct{}

// Source implements Event.
func (SystemMoved) Source() string { return "disk" }
func (SystemMoved) String() string { return "has the system now, and counts as " + RootDisk }

// Stopped says that Ferrite has begun to take the node's BMC or its agent for another machine's, or has kept a step from its disks.
type Stopped struct {
	Agent bool // what has booted from the node's card, which may also be about to get an installer
	Disks bool
	Text  string
}

// Source implements Event.
func (Stopped) Source() string   { return "API" }
func (s Stopped) String() string { return "stops the node: " + s.Text }
