// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package eventlog

import (
	"regexp"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

// message is what an entry means.
type message struct {
	health.Fault
	subject  string // distinguishes the faults that share a message id; "" = their places do
	passes   bool   // it is about a value or a state that the sensors show, so the log alone makes no problem
	harmless bool   // whatever its severity says
}

// keyOf returns the name of a message in its registry, without the registry and its version.
func keyOf(o object) string {
	id := o.Text("MessageId")
	return id[strings.LastIndexByte(id, '.')+1:]
}

var (
	wordEnd    = regexp.MustCompile(`([a-z])([A-Z])`)
	acronymEnd = regexp.MustCompile(`([A-Z]{3})([A-Z][a-z]{2})`) // not inside PCIe
)

// wordsOf turns a key like MemoryECCUncorrectable into words.
func wordsOf(key string) string {
	return acronymEnd.ReplaceAllString(wordEnd.ReplaceAllString(key, "$1 $2"), "$1 $2")
}

var (
	// measuredKey matches the messages about a measured value in the registries of the DMTF, OpenBMC and Cray.
	measuredKey = regexp.MustCompile(`^(SensorThreshold|Reading(Above|Below)|Hardware(Warning|Critical|Fatal)FaultDetected)`)
	// measuredText is for the builds of OpenBMC that leave out the id.
	measuredText = regexp.MustCompile(`sensor crossed a|threshold (de)?assert`)
	measuredKind = []health.Kind{health.Temperature, health.Fan, health.Voltage}
	// driverError matches an error number of NVIDIA's drivers: XID for a GPU, and SXID for a switch.
	driverError = regexp.MustCompile(`\b(S?XID) (\d+)`)
	// ofPrograms are the XIDs that a faulty program causes on a sound GPU.
	ofPrograms = []string{"13", "31", "43", "45"}
)

// refine applies what is known about a message's key.
func (m *message) refine(key string, o object) {
	args := o.Texts("MessageArgs")
	switch {
	case measuredKey.MatchString(key) || measuredText.MatchString(m.Text):
		// The sensor's name says where the value is measured, and not that this part is broken. "CPU" may even be the BMC's own load.
		if !slices.Contains(measuredKind, m.Kind) {
			m.Kind = health.Sensor
		}
		high := strings.Contains(key, "Upper") || strings.Contains(key, "HighGoing")
		low := strings.Contains(key, "Lower") || strings.Contains(key, "LowGoing")
		m.Condition, m.passes = health.Crossing(m.Kind, high, low), true
	case key == "BMCSystemResourceInfo":
		m.harmless = true
	case key == "ResourceErrorsDetected" && len(args) > 1:
		if o.Link("OriginOfCondition") == "" { // a condition has one, which names its part
			m.subject = args[0]
			m.Place, _, _ = strings.Cut(args[0], " ")
		}
		m.passes = slices.Contains(args, "SensorReadError")
		m.harmless = strings.HasSuffix(args[0], " ThrottleReason") // mostly a power cap
		m.refineDriverError(args[1])
	}
}

func (m *message) refineDriverError(detail string) {
	found := driverError.FindStringSubmatch(detail)
	switch {
	case found == nil:
	case found[1] == "XID":
		m.Kind, m.harmless = health.GPU, slices.Contains(ofPrograms, found[2])
	default: // a switch calls everything critical, even that it is online, which is its error 0
		m.Kind, m.harmless = health.GPUSwitch, found[2] == "0"
		if m.Condition != health.Uncorrectable && m.Severity != "" {
			m.Severity = node.HealthWarning
		}
	}
}
