// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import "time"

// Event is something that has happened to a machine. The packages that add protocols and software to a fleet report theirs here too.
type Event struct {
	Machine int
	Kind    EventKind
	Detail  string
	Ordered time.Time // when the request arrived that has led to it, if a BMC may carry that out later; zero = not known

	// Of DriveChanged, since names change between boots.
	Serial string // of the disk
	System bool   // the machine's system is on that disk, or has just been put there
}

// EventKind says what has happened, and what the event's Detail holds.
type EventKind int

// The kinds of events.
const (
	Commanded      EventKind = iota // the BMC has received a command that changes something; Detail names it
	Boots                           // Detail is the boot device, "" = none is set
	GoesOff                         // by a command, or by the machine's own software
	Interrupted                     // a command switches the running machine off or resets it; GoesOff or Boots follows
	Reboots                         // the machine's own software restarts it; Boots follows
	FlashBegins                     // the BMC or the firmware writes flash
	FlashEnds                       // it has stopped, with or without success
	FlashDestroyed                  // the write was cut short by a loss of power, a reset or a restart of the BMC
	BootServerLost                  // the firmware has given up on its boot server; Detail is the last error
	SystemStarts                    // from the disk; Detail says why, if the firmware has tried something else first
	RamdiskStarts                   // Detail is "agent" or "installer"
	AgentCommanded                  // the agent has begun a command; Detail names it
	DriveChanged                    // Detail is the name of the disk whose content, or one of whose partitions, was erased or written
	FilesWritten                    // into the system on the disk; Detail says which
	ArraysChanged                   // a RAID volume was made or deleted, or its drives or its controller were converted
	NMISent
	BootSet           // the boot device, or the image in a virtual drive
	SettingsChanged   // of the firmware; Detail says which
	FirmwareInstalled // Detail names the image
	BMCRestarts       // by a command, or by itself after an update
)

// Report passes an event to Config.Witness.
func (f *Fleet) Report(machine int, kind EventKind, detail string) {
	f.ReportEvent(Event{Machine: machine, Kind: kind, Detail: detail})
}

// ReportEvent is Report for a whole event.
func (f *Fleet) ReportEvent(e Event) {
	if f.cfg.Witness != nil {
		f.cfg.Witness(e)
	}
}
