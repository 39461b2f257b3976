// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"cmp"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

// The states of a sensor, and the events of a log, are judged by their codes: the sensor type, the event/reading type and the offset
// (IPMI v2.0, tables 42-1 to 42-3). The severities are those of FreeIPMI, apart from the events in testdata/freeipmi-differences.txt:
//
//   - Boots, watchdogs, logins, buttons and the like are no problem, because they are no faults of the hardware, and deployments cause many.
//   - Absent parts, fans at rest and a bare "asserted" are no problem, because they are normal on many machines, or differ by vendor.
//   - Firmware errors about a floppy, keyboard, screen or boot medium are no problem, because servers run without these.
//   - Predicted failures, lost redundancy, an open chassis and the like are warnings, because the machine still works, and critical health
//     can keep it out of allocations.
//   - Generic states count for all sensor types, because the specification gives them one meaning. A deassertion ends its problem.

// Sensor types.
const (
	typeTemperature = 0x01
	typeVoltage     = 0x02
	typeCurrent     = 0x03
	typeFan         = 0x04
	typeIntrusion   = 0x05
	typeProcessor   = 0x07
	typeSupply      = 0x08
	typePowerUnit   = 0x09
	typeCooling     = 0x0a
	typeMemory      = 0x0c
	typeDrive       = 0x0d
	typeFirmware    = 0x0f
	typeLogging     = 0x10
	typeSystem      = 0x12
	typeInterrupt   = 0x13
	typeBoard       = 0x15
	typeChipset     = 0x19
	typeCable       = 0x1b
	typeSlot        = 0x21
	typeManagement  = 0x28
	typeBattery     = 0x29
)

// Event/reading types, after eventThreshold.
const (
	eventState        = 0x03
	eventPrediction   = 0x04
	eventLimit        = 0x05
	eventPerformance  = 0x06
	eventSeverity     = 0x07
	eventPresence     = 0x08
	eventAvailability = 0x0a
	eventRedundancy   = 0x0b
	eventSpecific     = 0x6f
)

const (
	warning  = node.HealthWarning
	critical = node.HealthCritical
)

// verdict is what a state means. The zero value is no fault.
type verdict struct {
	condition, severity string
	kind                health.Kind // "" = that of the sensor's type
	// onlyEvent says that the state is a fault when it begins, but can be normal as a reading: a bay may always have been empty.
	onlyEvent bool
}

func warns(condition string) verdict  { return verdict{condition: condition, severity: warning} }
func breaks(condition string) verdict { return verdict{condition: condition, severity: critical} }

func (v verdict) of(kind health.Kind) verdict {
	v.kind = kind
	return v
}

func (v verdict) asEvent() verdict {
	v.onlyEvent = true
	return v
}

type byOffset = map[byte]verdict

var kindOfType = map[byte]health.Kind{
	typeTemperature: health.Temperature, typeVoltage: health.Voltage, typeCurrent: health.PowerSupply, typeFan: health.Fan,
	typeIntrusion: health.Chassis, typeProcessor: health.Processor, typeSupply: health.PowerSupply, typePowerUnit: health.PowerSupply,
	typeCooling: health.Fan, typeMemory: health.Memory, typeDrive: health.Disk, typeLogging: health.EventLog, typeInterrupt: health.PCIe,
	typeSlot: health.PCIe, typeManagement: health.BMC, typeBattery: health.Battery,
}

const (
	errorReported = "error reported"
	overheated    = "overheated"
	noStart       = "failed to start"
	misconfigured = "wrong configuration"
	throttled     = "throttled"
	disabled      = "disabled"
	notSwitched   = "did not switch"
)

// specificStates is by sensor type. The types that it lacks report on software, boots and logins, which say nothing about the hardware.
var specificStates = map[byte]byOffset{
	typeIntrusion: { // offset 4 is a network cable
		0: warns(health.Open), 1: warns(health.Open).asEvent(), 2: warns(health.Open).asEvent(), 3: warns(health.Open).asEvent(), 6: warns(health.Open).asEvent(),
	},
	typeProcessor: {
		0: breaks("internal error"), 1: breaks(overheated), 2: breaks(noStart), 3: breaks(noStart), 4: breaks(noStart), 5: breaks(misconfigured),
		6: breaks(health.Uncorrectable), 8: breaks(disabled).asEvent(), 10: warns(throttled), 11: breaks(health.Uncorrectable), 12: warns(health.Corrected).asEvent(),
	},
	typeSupply: {
		1: breaks(health.Failed), 2: warns(health.WillFail), 3: breaks(health.InputLost), 4: breaks(health.InputLost), 5: warns("input out of range"),
		6: warns(misconfigured),
	},
	typePowerUnit: {
		2: warns("overload").asEvent(), 3: warns("switched off by its interlock").asEvent(), 4: breaks(health.InputLost), 5: breaks(notSwitched),
		6: breaks(health.Failed), 7: warns(health.WillFail),
	},
	typeMemory: {
		0: warns(health.Corrected).asEvent(), 1: breaks(health.Uncorrectable), 2: breaks(health.Uncorrectable), 3: breaks(health.Failed), 4: warns(disabled),
		5: warns(health.ManyErrors), 7: warns(misconfigured), 9: warns(throttled), 10: breaks(overheated),
	},
	typeDrive: {
		1: breaks(health.Failed), 2: warns(health.WillFail), 5: warns("in a degraded array"), 6: breaks("in a failed array"), 8: breaks("rebuild aborted").asEvent(),
	},
	typeFirmware: {0: breaks("firmware error").of(health.Machine).asEvent(), 1: breaks("firmware hangs").of(health.Machine).asEvent()},
	typeLogging: {
		0: warns(health.ManyErrors).of(health.Memory), 1: warns("partly disabled").asEvent(), 3: warns(disabled).asEvent(), 4: warns(health.Full).asEvent(),
		5: warns("almost full").asEvent(), 6: warns(health.ManyErrors).of(health.Processor).asEvent(),
	},
	typeSystem: {2: breaks("hardware failure").of(health.Machine).asEvent()},
	typeInterrupt: { // offsets 0 and 3 are the NMIs of operators and software
		1: breaks("bus timeout").asEvent(), 2: breaks(health.Uncorrectable).asEvent(), 4: breaks(health.Uncorrectable), 5: breaks(health.Uncorrectable),
		6: breaks("bus timeout").asEvent(), 7: warns(health.Corrected).asEvent(), 8: breaks(health.Uncorrectable),
		9: breaks("fatal NMI").of(health.Machine).asEvent(), 10: breaks(health.Uncorrectable), 11: warns(health.Degraded),
	},
	typeChipset: {0: breaks(notSwitched).of(health.Machine).asEvent(), 1: breaks(overheated).of(health.Machine).asEvent()},
	typeCable:   {1: breaks("wrong cabling").of(health.Machine).asEvent()},
	typeSlot:    {0: breaks(health.Failed), 8: warns(disabled).asEvent()},
	typeManagement: {
		0: warns("a sensor cannot be read").asEvent(), 1: warns("a controller is unavailable").asEvent(), 2: warns("a controller is unavailable").asEvent(),
		3: warns("a controller is unavailable").asEvent(), 4: warns("a sensor has failed"), 5: warns("a part cannot be read"),
	},
	typeBattery: {0: warns("low"), 1: breaks(health.Failed)},
}

// genericStates is by event/reading type, and holds for all sensor types.
var genericStates = map[byte]byOffset{
	eventPrediction: {1: warns(health.WillFail)},
	eventLimit:      {1: breaks(health.OutOfRange)},
	eventSeverity: {
		1: warns(health.Degraded), 2: breaks(health.Failed), 3: breaks(health.Failed), 4: warns(health.Degraded), 5: breaks(health.Failed), 6: breaks(health.Failed),
	},
	eventAvailability: {6: warns(health.Degraded), 8: breaks("wrongly installed").asEvent()},
	eventRedundancy: { // offsets 3 and 4 are normal as readings where only one supply is installed
		1: warns(health.RedundancyLost), 2: warns(health.RedundancyLost), 3: warns(health.RedundancyLost).asEvent(), 4: warns(health.RedundancyLost).asEvent(),
		5: breaks("too few are working"), 6: warns(health.RedundancyLost), 7: warns(health.RedundancyLost),
	},
}

// code names a state.
type code struct{ sensorType, eventType, offset byte }

// typedStates are the generic states whose meaning depends on the sensor type.
var typedStates = map[code]verdict{
	{typeProcessor, eventState, 1}:     breaks(errorReported),
	{typeMemory, eventState, 1}:        breaks(errorReported),
	{typeBoard, eventState, 1}:         breaks(errorReported).of(health.Machine).asEvent(),
	{typeTemperature, eventState, 1}:   warns(health.OutOfRange).asEvent(),
	{typeVoltage, eventState, 1}:       warns(health.OutOfRange).asEvent(),
	{typeFan, eventState, 1}:           warns(errorReported).asEvent(),
	{typeSupply, eventState, 1}:        warns(errorReported).asEvent(),
	{typePowerUnit, eventState, 1}:     warns(errorReported).asEvent(),
	{typeVoltage, eventPerformance, 1}: breaks(health.OutOfRange).asEvent(),
	{typeFan, eventPresence, 0}:        breaks(health.Missing).asEvent(),
	{typePowerUnit, eventPresence, 0}:  breaks(health.Missing).asEvent(),
	{typeDrive, eventPresence, 0}:      breaks(health.Missing).asEvent(),
}

// thresholdSeverities has the severity of the range that a value has entered. Even offsets are going low, and odd ones going high.
var thresholdSeverities = [...]string{warning, "", critical, warning, critical, critical, "", warning, warning, critical, critical, critical}

// judge returns the meaning of a state, always with the kind of its part.
func judge(c code) verdict {
	kind := cmp.Or(kindOfType[c.sensorType], health.Sensor)
	v, typed := typedStates[c]
	switch {
	case c.eventType == eventThreshold && int(c.offset) < len(thresholdSeverities):
		const firstUpper = 6
		v = verdict{condition: health.Crossing(kind, c.offset >= firstUpper, c.offset < firstUpper), severity: thresholdSeverities[c.offset]}
	case c.eventType == eventSpecific:
		v = specificStates[c.sensorType][c.offset]
	case !typed:
		v = genericStates[c.eventType][c.offset]
	}
	return v.of(cmp.Or(v.kind, kind))
}
