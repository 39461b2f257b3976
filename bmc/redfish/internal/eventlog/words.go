// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package eventlog

import (
	"cmp"
	"regexp"
	"slices"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

// meaning is a pattern for the words of a BMC. Each vendor has its own registry of messages, but all write English.
type meaning[T any] struct {
	words *regexp.Regexp
	means T
}

func means[T any](words string, value T) meaning[T] {
	return meaning[T]{regexp.MustCompile(`(?i)\b(` + words + `)`), value}
}

func first[T any](table []meaning[T], text string) (none T) {
	for _, m := range table {
		if m.words.MatchString(text) {
			return m.means
		}
	}
	return none
}

// kinds has the more specific first: "CPU 1 temperature" is about a temperature.
var kinds = []meaning[health.Kind]{
	means(`leak`, health.Liquid),
	means(`intrusion|chassis is open|chassis security|physical security`, health.Chassis),
	means(`temperature|temp\b|thermal|overheat`, health.Temperature),
	means(`fans?\b`, health.Fan),
	means(`power suppl|power unit|psu`, health.PowerSupply),
	means(`voltage`, health.Voltage),
	means(`batter`, health.Battery),
	means(`nvswitch|sxid\b`, health.GPUSwitch),
	means(`gpu|xid\b`, health.GPU),
	means(`memory|dimm|ecc\b`, health.Memory),
	means(`drive|disk|nvme`, health.Disk),
	means(`network|nic\b|lan\b|connectivity`, health.Network),
	means(`pci|critical interrupt|bus\b`, health.PCIe),
	means(`processor|cpu|machine check`, health.Processor),
}

const errorReported = "error reported"

var conditions = []meaning[string]{
	means(`non-?\s?fatal`, errorReported),
	means(`uncorrectable|multi-bit|fatal`, health.Uncorrectable),
	means(`correctable`, health.ManyErrors),
	means(`redundancy`, health.RedundancyLost),
	means(`input.{0,30}\b(lost|loss)|ac lost`, health.InputLost),
	means(`predict`, health.WillFail),
}

var modulePlace = regexp.MustCompile(`(?i)\b((Processor|CPU) ?\d+,? )?DIMM[ _]?[A-Z]{0,2}\d+\b`)

// classOf is the BMC's own word for what an entry is about.
func classOf(o object) string {
	return cmp.Or(o.Text("SensorType"), o.Text("Oem", "Hpe", "ClassDescription"))
}

// isMarked reports whether somebody, or the BMC, has marked an entry as dealt with.
func isMarked(o object) bool { return o.Bool("Resolved") || o.Bool("Oem", "Hpe", "Repaired") }

func endsAFault(o object) bool { return isMarked(o) || o.Text("EntryCode") == "Deassert" }

// concerns reports whether an entry may be about health.
func concerns(o object) bool { return rate(o).severity != "" || endsAFault(o) }

// originOf is the resource that an entry or a condition is about.
func originOf(o object) string {
	return cmp.Or(o.Link("OriginOfCondition"), o.Link("Links", "OriginOfCondition"))
}

// FaultOf describes a log entry or a condition of a resource, and reports whether it is a fault.
func (Logs) FaultOf(o object) (health.Fault, bool) {
	m := interpret(o)
	return m.Fault, m.Severity != "" && !m.harmless
}

// interpret asks the BMC's class first, then the message's id, and its text last.
func interpret(o object) message {
	text, key := o.Text("Message"), keyOf(o)
	rated := rate(o)
	m := message{Fault: health.Fault{
		Kind:      cmp.Or(first(kinds, classOf(o)), first(kinds, wordsOf(key)), first(kinds, text), health.Machine),
		Condition: cmp.Or(rated.condition, first(conditions, wordsOf(key)), first(conditions, text), errorReported),
		Severity:  rated.severity, Place: modulePlace.FindString(text), Text: text,
	}}
	if m.Kind == health.Chassis {
		m.Condition = health.Open
	}
	m.refine(key, o)
	part := cmp.Or(o.Link("OriginOfCondition"), o.Text("MessageId"))
	if o.Text("SensorNumber") != "" && o.Text("SensorType") != "" {
		part = o.Text("SensorNumber")
	}
	m.ID = string(m.Kind) + " " + part + " " + cmp.Or(m.subject, m.Place)
	return m
}

// witnessed are the parts whose logged faults count on a BMC that shows the state of none of their kind.
var witnessed = []health.Kind{health.Disk, health.Fan, health.PowerSupply}

// entryOf describes an entry that concerns the health of a part.
func (Logs) entryOf(o object) (health.Entry, bool) {
	m := interpret(o)
	e := health.Entry{Fault: m.Fault, Over: endsAFault(o)}
	switch {
	case m.passes:
	case m.Kind == health.Machine && m.Severity == node.HealthCritical:
		// Vendors also call a failed boot or a watchdog critical, so an entry that names no part keeps no node out of use.
		e.Lasting, e.Condition, e.Severity = true, "logged a critical event", node.HealthWarning
	case slices.Contains(witnessed, m.Kind):
		e.Witness = string(m.Kind)
	default:
		e.Lasting = m.Kind.OnlyLogged()
	}
	return e, !m.harmless && concerns(o)
}
