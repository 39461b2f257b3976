// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// Health states of a machine, from best to worst.
const (
	HealthOK       = "ok"
	HealthWarning  = "warning"
	HealthCritical = "critical"
)

// HealthStates lists them, the worst last.
func HealthStates() []string { return []string{HealthOK, HealthWarning, HealthCritical} }

// Health is the worst state in a machine's latest sensor readings. It is kept only in memory: no rule depends on it.
type Health struct {
	State   string    // one of HealthStates
	At      time.Time // when they were read
	Sensors []string  // ids of those that are not ok, the worst first, mostNamed at most
}

// mostNamed bounds the sensors that a Health names: each node of a fleet has one.
const mostNamed = 8

// brokenStates maps discrete sensor states (Sensor.States) to a health. It lists only states that indicate a current fault. Others may
// be normal (an empty drive bay, redundancy that was never installed) or past (a watchdog that fired once).
var brokenStates = map[string]string{
	// generic (IPMI v2.0, table 42-2)
	"Predictive Failure asserted":                    HealthWarning,
	"Limit Exceeded":                                 HealthCritical,
	"transition to Non-Critical from OK":             HealthWarning,
	"transition to Critical from less severe":        HealthCritical,
	"transition to Non-recoverable from less severe": HealthCritical,
	"transition to Non-Critical from more severe":    HealthWarning,
	"transition to Critical from Non-recoverable":    HealthCritical,
	"transition to Non-recoverable":                  HealthCritical,
	"transition to Degraded":                         HealthWarning,
	"Redundancy Lost":                                HealthWarning,
	"Redundancy Degraded":                            HealthWarning,
	"Redundancy Degraded from Fully Redundant":       HealthWarning,
	"Redundancy Degraded from Non-redundant":         HealthWarning,
	"Non-redundant (Insufficient Resources)":         HealthCritical,
	// of a sensor type (table 42-3)
	"IERR":                      HealthCritical, // processor
	"Thermal Trip":              HealthCritical,
	"FRB1/BIST failure":         HealthCritical,
	"FRB2/Hang in POST failure": HealthCritical,
	"FRB3/Processor Startup/Initialization failure (CPU didn't start)": HealthCritical,
	"SM BIOS 'Uncorrectable CPU-complex Error'":                        HealthCritical,
	"Machine Check Exception (Uncorrectable)":                          HealthCritical,
	"Processor Automatically Throttled":                                HealthWarning,
	"Configuration error":                                              HealthWarning, // power supply, memory
	"Power Supply Failure detected":                                    HealthCritical,
	"Predictive Failure":                                               HealthWarning, // power supply, power unit, drive
	"Power Supply input lost (AC/DC)":                                  HealthCritical,
	"Power Supply input lost or out-of-range":                          HealthCritical,
	"Power Supply input out-of-range, but present":                     HealthWarning,
	"AC lost / Power input lost":                                       HealthCritical, // power unit
	"Soft Power Control Failure":                                       HealthCritical,
	"Power Unit Failure detected":                                      HealthCritical,
	"Uncorrectable ECC / other uncorrectable memory error":             HealthCritical, // memory
	"Parity":                          HealthCritical,
	"Memory Scrub Failed (stuck bit)": HealthCritical,
	"Critical Overtemperature":        HealthCritical,
	"Memory Automatically Throttled":  HealthWarning,
	"Correctable ECC / other correctable memory error logging limit reached": HealthWarning,
	"Drive Fault":                      HealthCritical, // drive
	"In Critical Array":                HealthWarning,
	"In Failed Array":                  HealthCritical,
	"Fault Status asserted":            HealthCritical, // slot
	"Sensor failure":                   HealthWarning,  // of the BMC itself
	"FRU failure":                      HealthWarning,
	"battery low (predictive failure)": HealthWarning,
	"battery failed":                   HealthCritical,
}

// BrokenStates lists the values of Sensor.States that Judge knows.
func BrokenStates() []string { return slices.Sorted(maps.Keys(brokenStates)) }

// Judge returns the health that a sensor indicates: one of HealthStates, or "" if it was not read.
func (s *Sensor) Judge() string {
	switch {
	case !s.Known:
		return ""
	case strings.HasSuffix(s.Status, "Non-Critical"):
		return HealthWarning
	case strings.HasSuffix(s.Status, "Critical"), strings.HasSuffix(s.Status, "Non-Recoverable"):
		return HealthCritical
	}
	worst := HealthOK
	for _, state := range s.States {
		if v := brokenStates[strings.TrimSpace(state)]; severity(v) > severity(worst) {
			worst = v
		}
	}
	return worst
}

// severity orders health states; an unknown state sorts first.
func severity(state string) int { return slices.Index(HealthStates(), state) }

// HealthOf summarizes a machine's sensor readings; nil = no readings.
func HealthOf(all []Sensor, at time.Time) *Health {
	by := map[string][]string{}
	for i := range all {
		if v := all[i].Judge(); v != "" {
			by[v] = append(by[v], all[i].ID)
		}
	}
	bad := slices.Concat(by[HealthCritical], by[HealthWarning])
	switch h := (&Health{At: at, Sensors: slices.Clone(bad[:min(len(bad), mostNamed)])}); {
	case len(by) == 0:
		return nil
	case len(by[HealthCritical]) > 0:
		h.State = HealthCritical
		return h
	case len(bad) > 0:
		h.State = HealthWarning
		return h
	default:
		h.State = HealthOK
		return h
	}
}

// Health summarizes the readings and the BMC's own verdict, which may concern a part without a sensor; nil = there is neither.
func (s Sensors) Health(at time.Time) *Health {
	h := HealthOf(s.All, at)
	if s.Overall == "" || h != nil && severity(h.State) >= severity(s.Overall) {
		return h
	}
	worse := &Health{State: s.Overall, At: at, Sensors: []string{"System"}}
	if h != nil {
		worse.Sensors = append(worse.Sensors, h.Sensors[:min(len(h.Sensors), mostNamed-1)]...)
	}
	return worse
}

// HealthSample is a health that the BMC reports and the record does not have.
type HealthSample struct {
	Rev    Rev    // of the record that it was compared with
	Health string // "OK", "Warning", "Critical", or "" for none
}

// MsgName names the message.
func (HealthSample) MsgName() string { return "HealthSample" }
