// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"fmt"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node/inventory/health"
)

// sensorKey names a sensor. A number alone does not: each controller, each of its LUNs and the BIOS have their own.
type sensorKey struct{ owner, lun, sensorType, number byte }

// String is the sensor's name among the witnesses of health.Findings.
func (k sensorKey) String() string {
	return fmt.Sprintf("%02x.%d/%02x/%02x", k.owner, k.lun, k.sensorType, k.number)
}

func (s *sensor) key() sensorKey { return sensorKey{s.owner, s.lun, s.kind, s.number} }

// isSatellite reports whether the owner is a controller other than the BMC. Software has odd ids (IPMI v2.0, section 5.5).
func (k sensorKey) isSatellite() bool {
	return k.owner&1 == 0 && k.owner != 0 && k.owner != rmcp.BMCAddress
}

// sensorNames are the names of a machine's sensors.
type sensorNames struct {
	byKey map[sensorKey]string
	blade byte // the address by which a blade's own controller may sign its events; 0 = it is no blade
}

// source returns the sensor of an event, and its name if that is known.
func (n sensorNames) source(record selRecord) (_ sensorKey, name string) {
	k := sensorKey{owner: record[7], lun: record[8] & 3, sensorType: record[10], number: record[11]}
	if n.blade != 0 && k.owner == n.blade {
		k.owner = rmcp.BMCAddress
	}
	name, known := n.byKey[k]
	if !known && !k.isSatellite() { // the BIOS often logs events for a sensor of the BMC
		name = n.byKey[sensorKey{rmcp.BMCAddress, 0, k.sensorType, k.number}]
	}
	return k, name
}

func codeOf(record selRecord) code { return code{record[10], record[12] & 0x7f, record[13] & 0xf} }

var (
	logIsFull     = code{typeLogging, eventSpecific, 4}
	firmwareError = code{typeFirmware, eventSpecific, 0}
)

// firmwareErrors has the codes of a firmware error that mean something else than the error itself (IPMI v2.0, table 42-3). Servers run
// without a floppy, a keyboard, a screen and, until they are deployed, anything to boot.
var firmwareErrors = map[byte]verdict{
	0x01: breaks(health.Missing).of(health.Memory).asEvent(), 0x02: breaks(health.Failed).of(health.Memory).asEvent(),
	0x05: {}, 0x07: {}, 0x08: {}, 0x0a: {},
}

// judgeEvent also reads the event's second data byte where the specification defines it.
func judgeEvent(record selRecord) verdict {
	const hasExtension = 0xc0 // IPMI v2.0, table 29-6
	c := codeOf(record)
	if v, differs := firmwareErrors[record[14]]; differs && c == firmwareError && record[13]&hasExtension == hasExtension {
		return v
	}
	return judge(c)
}

// entryOf describes a record that is about the health of a part.
func entryOf(record selRecord, names sensorNames) (health.Entry, bool) {
	event := parseEvent(record, names)
	if event.Record >= oemTimed {
		return health.Entry{}, false
	}
	c, v := codeOf(record), judgeEvent(record)
	sensor, name := names.source(record)
	e := health.Entry{Over: event.Deassert, Fault: health.Fault{
		ID: fmt.Sprintf("%02x/%02x %s", c.sensorType, sensor.number, v.condition), Kind: v.kind, Condition: v.condition, Severity: v.severity,
		Place: name, Text: event.Type + " " + event.Sensor + ": " + event.Text,
	}}
	concerns := v.severity != ""
	if c.eventType != eventSpecific {
		// Generic states exclude each other. A good one that begins ends the fault, and a good one that ends says nothing.
		e.ID, e.Over = fmt.Sprintf("%02x/%02x state", c.sensorType, sensor.number), e.Over || !concerns
		concerns = concerns || !event.Deassert && event.Text != ""
	}
	if sensor.isSatellite() {
		e.ID += fmt.Sprintf(" of %02x", sensor.owner)
	}
	const hasModule = 0x30 // the third data byte then names the module (IPMI v2.0, tables 29-6 and 42-3)
	if c.sensorType == typeMemory && c.eventType == eventSpecific && record[13]&hasModule == hasModule {
		e.Place = fmt.Sprintf("module %d", record[15])
		e.ID += " " + e.Place
	}
	if c == logIsFull {
		e.Fault = health.LogFull
	}
	passes := c.eventType == eventThreshold || v.condition == throttled
	e.Lasting = v.onlyEvent || v.kind.OnlyLogged() && !passes
	if !e.Lasting {
		e.Witness = sensor.String()
	}
	return e, concerns
}
