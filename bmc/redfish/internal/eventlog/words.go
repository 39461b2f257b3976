// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package eventlog

import (
	"cmp"
	"regexp"

	"ferrite/inventory/health"
	"ferrite/node"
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
	means(`temperature|thermal|overheat`, health.Temperature),
	means(`fans?\b`, health.Fan),
	means(`power suppl|power unit|psu`, health.PowerSupply),
	means(`voltage`, health.Voltage),
	means(`batter`, health.Battery),
	means(`gpu|xid\b`, health.GPU),
	means(`memory|dimm|ecc\b`, health.Memory),
	means(`drive|disk|nvme`, health.Disk),
	means(`network|nic\b|lan\b|connectivity`, health.Network),
	means(`pci|critical interrupt|bus\b`, health.PCIe),
	means(`processor|cpu|machine check`, health.Processor),
}

var conditions = []meaning[string]{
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

// FaultOf describes a log entry or a condition of a resource, and reports whether it is a fault.
func (Logs) FaultOf(o object) (health.Fault, bool) {
	text := o.Text("Message")
	f := health.Fault{
		Kind: cmp.Or(first(kinds, classOf(o)), first(kinds, text), health.Machine), Severity: health.Severity(o.Text("Severity")),
		Condition: cmp.Or(first(conditions, text), "error reported"), Place: modulePlace.FindString(text), Text: text,
	}
	if f.Kind == health.Chassis {
		f.Condition = health.Open
	}
	part := cmp.Or(o.Link("OriginOfCondition"), o.Text("MessageId"))
	if o.Text("SensorNumber") != "" && o.Text("SensorType") != "" {
		part = o.Text("SensorNumber")
	}
	f.ID = string(f.Kind) + " " + part + " " + f.Place
	return f, f.Severity != ""
}

// entryOf describes an entry that concerns the health of a part.
func (l Logs) entryOf(o object) (health.Entry, bool) {
	f, broken := l.FaultOf(o)
	e := health.Entry{Fault: f, Over: o.Text("EntryCode") == "Deassert" || o.Bool("Resolved") || o.Bool("Oem", "Hpe", "Repaired")}
	if e.Lasting = f.Kind.OnlyLogged(); f.Kind == health.Machine && f.Severity == node.HealthCritical {
		// Vendors also call a failed boot or a watchdog critical, so an entry that names no part keeps no node out of use.
		e.Lasting, e.Condition, e.Severity = true, "logged a critical event", node.HealthWarning
	}
	return e, broken || o.Text("EntryCode") == "Deassert"
}
