// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"slices"
	"strconv"
	"strings"

	"ferrite/internal/text/prose"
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
	GPUSwitch   Kind = "GPU switch"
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
func (k Kind) OnlyLogged() bool {
	return slices.Contains([]Kind{Memory, Processor, GPU, GPUSwitch, PCIe}, k)
}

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
	Corrected      = "corrected error"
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
	// Witness names what could confirm a logged fault, in the terms of Findings.Witnesses. The log counts only while that is not read.
	Witness string `json:",omitzero"`
	OnBoard bool   `json:",omitzero"` // it is from the log of a further system, so a clearing of the main log does not end it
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
	// Witnesses are the sensors or kinds of parts whose state was read, so that it replaces what the log says about them.
	Witnesses map[string]bool
	Gaps      []Gap
}

// witnesses reports whether the parts have shown the present state of what a logged fault is about. f may be nil.
func (f *Findings) witnesses(logged Fault) bool { return f != nil && f.Witnesses[logged.Witness] }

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
