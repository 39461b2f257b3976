// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"slices"
	"strconv"
	"strings"

	"ferrite/internal/prose"
	"ferrite/node"
)

// Unknown is the health of a machine that has no problem, and of which nothing current is known.
const Unknown = "unknown"

// States are the values of a node's health.
var States = []string{node.HealthOK, node.HealthWarning, node.HealthCritical, Unknown}

// Severity returns the severity that a BMC's word names, like "Critical"; "" = it names no fault.
func Severity(word string) string {
	if word = strings.ToLower(word); rank(word) >= 0 {
		return word
	}
	return ""
}

// Worse reports whether severity a is worse than b.
func Worse(a, b string) bool { return rank(a) > rank(b) }

func rank(severity string) int {
	return slices.Index([]string{node.HealthWarning, node.HealthCritical}, severity)
}

// Kind is a kind of part, in the words that an operator reads.
type Kind string

// The kinds of parts.
const (
	Machine     Kind = "Machine" // the BMC names no part
	BMC         Kind = "BMC"
	Battery     Kind = "Battery"
	Chassis     Kind = "Chassis"
	Controller  Kind = "Storage controller"
	Disk        Kind = "Disk"
	EventLog    Kind = "Event log"
	Fan         Kind = "Fan"
	GPU         Kind = "GPU"
	Liquid      Kind = "Liquid cooling"
	Memory      Kind = "Memory"
	Network     Kind = "Network adapter"
	PCIe        Kind = "PCIe device"
	PowerSupply Kind = "Power supply"
	Processor   Kind = "Processor"
	Sensor      Kind = "Sensor"
	Temperature Kind = "Temperature"
	Voltage     Kind = "Voltage"
	Volume      Kind = "RAID volume"
)

// OnlyLogged reports whether errors of such a part are events, which no sensor need show afterwards.
func (k Kind) OnlyLogged() bool { return slices.Contains([]Kind{Memory, Processor, GPU, PCIe}, k) }

// Conditions that both protocols report. A condition is a fixed text without the BMC's words, so that machines share their causes.
const (
	Failed         = "failed"
	Degraded       = "degraded"
	WillFail       = "failure predicted"
	InputLost      = "input lost"
	RedundancyLost = "redundancy lost"
	TooHigh        = "too high"
	TooLow         = "too low"
	TooSlow        = "too slow"
	OutOfRange     = "out of range"
	Open           = "open"
	Missing        = "missing"
	Full           = "full"
	Uncorrectable  = "uncorrectable error"
	ManyErrors     = "too many corrected errors"
)

// Crossing returns the condition of a value that is beyond an upper threshold, a lower one, or an unknown one.
func Crossing(kind Kind, high, low bool) string {
	level := kind == Temperature || kind == Voltage
	switch {
	case kind == Fan && low:
		return TooSlow
	case level && low:
		return TooLow
	case level && high:
		return TooHigh
	default:
		return OutOfRange
	}
}

// Fault is what is wrong with one part at one moment.
type Fault struct {
	ID        string // names the part within its machine, and is the same in each reading
	Kind      Kind
	Number    int    `json:",omitzero"` // of a power supply, from 1; 0 = none
	Condition string // like "input lost"
	Severity  string // node.HealthWarning or node.HealthCritical
	Place     string `json:",omitzero"` // like "Box 2:Bay 5", or the sensor's name
	Serial    string `json:",omitzero"`
	Text      string `json:",omitzero"` // the BMC's own words
}

// Part returns the part in plain words, like "Power supply 2".
func (f Fault) Part() string {
	if f.Number > 0 {
		return string(f.Kind) + " " + strconv.Itoa(f.Number)
	}
	return string(f.Kind)
}

// Cause returns the line under which the fault is listed, like "Power supply 2: input lost".
func (f Fault) Cause() string { return f.Part() + ": " + f.Condition }

// Bounds of what a BMC can put into a record.
const (
	maxText   = 240 // bytes
	maxName   = 96  // bytes
	maxNumber = 64
)

// bounded returns the fault with short, printable texts. A long ID keeps its end, which distinguishes paths.
func (f Fault) bounded() Fault {
	f.ID = clip(f.ID[max(0, len(f.ID)-maxName):], maxName)
	f.Place, f.Serial, f.Text = clip(f.Place, maxName), clip(f.Serial, maxName), clip(node.MaskURLs(f.Text), maxText)
	if f.Number < 0 || f.Number > maxNumber {
		f.Number = 0
	}
	return f
}

func clip(text string, bytes int) string {
	return strings.TrimSpace(prose.Printable(strings.ToValidUTF8(text[:min(len(text), bytes)], "")))
}

// Findings are the result of reading a machine's parts.
type Findings struct {
	Faults []Fault
	// Parts has the ID of each part that the BMC lists, and whether it showed that part's state.
	Parts   map[string]bool
	Partial bool // the BMC may have more parts than it has listed
}

// showsWell reports whether a part without a fault is known to be well, or gone.
func (f *Findings) showsWell(id string) bool {
	for full, read := range f.Parts {
		if (Fault{ID: full}).bounded().ID == id {
			return read
		}
	}
	return !f.Partial
}

// judges reports whether the BMC showed the state of any part.
func (f *Findings) judges() bool {
	for _, read := range f.Parts {
		if read {
			return true
		}
	}
	return len(f.Faults) > 0
}

// Position is how far an event log has been read. It names an entry by its content, so that it needs no clock and survives a clearing.
type Position struct {
	Known  bool   `json:",omitzero"` // false = the log has never been read, so all its entries are history
	Path   string `json:",omitzero"` // where the log is
	Stamp  string `json:",omitzero"` // changes with the log, and costs one request; "" = the BMC has none
	Newest string `json:",omitzero"` // the newest entry; "" = the log was empty
	Count  int    `json:",omitzero"` // of the entries
}

// Entry is an entry of an event log that concerns the health of a part.
type Entry struct {
	Fault
	Over bool // it reports the end of a fault
	// Lasting says that only the log shows such a fault, as with a memory error. Any other entry is only a reason to read the parts.
	Lasting bool
}

// News is what an event log has gained since a position.
type News struct {
	Position Position
	Entries  []Entry // oldest first
	Cleared  bool    // the log was emptied meanwhile
	Full     bool    // it takes no more entries
	Absent   bool    // the BMC has no log
}

// After returns the entries that follow the one at a position. all are oldest first, and name returns what Position.Newest holds.
func After[E any](all []E, from Position, name func(E) string) (fresh []E, cleared bool) {
	if !from.Known {
		return nil, false
	}
	for i := len(all) - 1; i >= 0; i-- {
		if name(all[i]) == from.Newest {
			return all[i+1:], false
		}
	}
	return all, len(all) < from.Count // a log that has only overwritten its oldest entries has not shrunk
}
