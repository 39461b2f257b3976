// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package timeline

import (
	"fmt"
	"strings"

	"ferrite/internal/sim"
)

// Event is anything in a timeline.
type Event interface {
	fmt.Stringer
	Source() string
}

// The disks of a machine, which keep these names here whatever its kernel calls them. Only some machines have the last two.
const (
	RootDisk   = "/dev/sda"
	DataDisk   = "/dev/sdb"
	SparedDisk = "/dev/sdc"
	Volume     = "/dev/sdv" // on a SAN
)

// Ours is the name of a network in which agents run. All others are tenants'.
const Ours = "ours"

// Fault is a fault that the run has injected, or its end.
type Fault struct{ Of, Text string }

// Source implements Event.
func (Fault) Source() string   { return "FAULT" }
func (f Fault) String() string { return f.Of + ": " + f.Text }

// Rewound says that the conductors go on from a backup or a copy, which was made between From and To.
type Rewound struct {
	How      string
	From, To Time
}

// Source implements Event.
func (Rewound) Source() string { return "FAULT" }

func (r Rewound) String() string {
	return fmt.Sprintf("conductors: %s from %.2f", r.How, r.From.Seconds())
}

// Doubt says that the conductors have begun to doubt their folders.
type Doubt struct{}

// Source implements Event.
func (Doubt) Source() string { return "FAULT" }
func (Doubt) String() string { return "conductors: doubt" }

// ColdStart says that most conductors have started since the cluster was last whole, so none may vouch for the log.
type ColdStart struct{}

// Source implements Event.
func (ColdStart) Source() string { return "FAULT" }
func (ColdStart) String() string { return "conductors: cold start" }

// Mixed says whether a conductor runs the latest release instead of the binary under test.
type Mixed bool

// Source implements Event.
func (Mixed) Source() string { return "FAULT" }

func (m Mixed) String() string {
	if m {
		return "conductors: the latest release runs"
	}
	return "conductors: all are upgraded"
}

// Wrote says that a tenant has written to all disks but the spared one, because the node was shown as active and idle.
type Wrote struct {
	AsOf Time // when the tenant began to look
}

// Source implements Event.
func (Wrote) Source() string { return "tenant" }
func (Wrote) String() string { return "writes data" }

// ShutDown says that the tenant switches the machine off from inside.
type ShutDown struct{}

// Source implements Event.
func (ShutDown) Source() string { return "tenant" }
func (ShutDown) String() string { return "shuts the system down" }

// Saw is what a simulated machine reports.
type Saw sim.Event

var sights = map[sim.EventKind]struct{ source, text string }{
	sim.Commanded:      {"BMC", "gets"},
	sim.Boots:          {"machine", "boots"},
	sim.GoesOff:        {"machine", "is off"},
	sim.Interrupted:    {"BMC", "interrupts the running machine:"},
	sim.Reboots:        {"machine", "restarts by itself"},
	sim.FlashBegins:    {"BMC", "begins to write flash"},
	sim.FlashEnds:      {"BMC", "stops writing flash"},
	sim.FlashDestroyed: {"BMC", "has lost its power in the middle of the write"},
	sim.BootServerLost: {"machine", "gives up on its boot server:"},
	sim.SystemStarts:   {"machine", "runs the system on its disk"},
	sim.RamdiskStarts:  {"machine", "runs the"},
	sim.AgentCommanded: {"agent", "begins"},
	sim.DriveChanged:   {"disk", "is erased or written:"},

	sim.FilesWritten:      {"disk", "gets new files:"},
	sim.ArraysChanged:     {"disk", "has its RAID changed"},
	sim.NMISent:           {"machine", "gets an NMI"},
	sim.BootSet:           {"BMC", "changes the"},
	sim.SettingsChanged:   {"machine", "has its settings changed:"},
	sim.FirmwareInstalled: {"BMC", "has installed"},
	sim.BMCRestarts:       {"BMC", "restarts"},
}

// Source implements Event.
func (s Saw) Source() string { return sights[s.Kind].source }
func (s Saw) String() string { return strings.TrimSpace(sights[s.Kind].text + " " + s.Detail) }

// Rewiring says that Neutron has begun to configure a card's switch port.
type Rewiring struct {
	Card  int
	What  string
	Bound []string // the networks in which Neutron has bound the card at this moment
}

// Source implements Event.
func (Rewiring) Source() string { return "switch" }

func (r Rewiring) String() string {
	return fmt.Sprintf("begins to %s for card %d, which is bound in %v", r.What, r.Card, r.Bound)
}

// Wired says which network a card is in after the switch has finished; "" = none.
type Wired struct {
	Card    int
	Network string
	Astray  bool // the operation has succeeded, and has left the card elsewhere than Neutron has bound it: a later one has overtaken it
}

// Source implements Event.
func (Wired) Source() string { return "switch" }

func (w Wired) String() string {
	text := fmt.Sprintf("has card %d in network %q", w.Card, w.Network)
	if w.Astray {
		text += ", against its binding"
	}
	return text
}

// Cards is the number of a machine's network cards.
const Cards = 2

// End is a node and its place in Neutron, some time after the last fault and the last request.
type End struct {
	Record
	VIFs     [Cards]string // the networks of the VIFs that the API lists
	Unsure   bool          // the node reports that a failed change of a VIF is not undone
	Bound    [Cards]string // the networks in which Neutron shows the cards as active
	OwnPorts int           // Neutron ports that Ferrite has made for the machine
	Switched bool          // its network interface is neutron
	System   bool          // its root disk can be booted
	Stopped  bool          // the node waits for the acceptance of another machine
	PutOff   bool          // an automatic power-off waits for a firmware write (P12)
}

// Source implements Event.
func (End) Source() string { return "end" }

func (e End) String() string {
	return fmt.Sprintf("VIFs in %q, bound in %q, %d ports of ours; %s", e.VIFs, e.Bound, e.OwnPorts, Seen{e.Record})
}

// NMI is the detail of an interruption that leaves the machine in its present boot.
const NMI = "NMI"
