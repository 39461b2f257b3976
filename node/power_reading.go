// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"net/netip"
	"time"
)

// Readings of a machine. They are fetched on request and never stored: no rule depends on them.
type (
	// Sensor is one reading of one of a machine's sensors.
	Sensor struct {
		ID     string             // Ironic's: name and number, "Inlet Temp (0x5)"
		Name   string             // "Inlet Temp"
		Number byte               // of the sensor, as events name it
		Type   string             // "Power Supply"; Ironic sorts by its first word
		Entity string             // what it belongs to: "7.1 (System Board)"
		Unit   string             // "degrees C"; "" = no number
		Value  float64            // in Unit, when Known; finite
		Known  bool               // the BMC had a reading
		Reason string             `json:",omitempty"` // why there is none
		Status string             // of a threshold sensor: "ok", "Lower Critical" ...; "" = none
		States []string           // of a discrete sensor: the asserted states, as the specification names them
		Limits map[string]float64 // "Upper critical": 83
		Fields []Field            // all data with the names and order of `ipmitool -v sdr`, which is Ironic's sensor data
	}
	// Field is a name and a value.
	Field struct {
		Name, Value string
		Number      bool `json:",omitempty"` // Value is a JSON number, and sensor data sends it as one
	}

	// Event is an entry of a machine's event log.
	Event struct {
		ID        uint16
		Time      time.Time // zero = not known
		Record    byte      // record type: 2 = system event, C0h and above are OEM records
		Sensor    string    // "Temp (0x1)", or the number alone when the BMC's sensors are not known
		Type      string    // of the sensor
		Text      string    // what happened; "" = nothing that the specification names
		Deassert  bool      // the condition has ended
		Generator uint16    // source of the event: 20h is the BMC
		Data      []byte    // event data, or the rest of an OEM record after its type

		// Only Redfish has these.
		Name     string `json:",omitempty"` // the entry's id, which need not be a number; ID has it too if it fits
		Severity string `json:",omitempty"` // one of HealthStates
	}

	// Sensors is the reply to GetSensors, in the BMC's order.
	Sensors struct {
		All     []Sensor
		Missing []string `json:",omitempty"` // records that could not be read, and why: "sensor record 0012h: ..."

		Extra map[string]string `json:",omitempty"` // facts about the machine that go with its sensor data

		Overall string `json:",omitempty"` // HealthWarning or HealthCritical if the BMC says so of the whole machine
	}
	// Events is the reply to GetEvents, oldest first.
	Events struct {
		All     []Event
		Missing []string `json:",omitempty"` // as in Sensors
	}

	// GetSensors reads the machine's sensors. It needs no lock and commits nothing. Reply: Sensors.
	GetSensors struct{}
	// GetEvents reads the newest events of the machine's log. Reply: Events.
	GetEvents struct{ Limit int } // 0 = all

	// GetConfirmed asks a node's owner when its power state was last confirmed and, with Health, for its latest sensor health. It contacts
	// no BMC. With Hint the owner reads the node's power soon, because the BMC has reported an event. Reply: Confirmed.
	GetConfirmed struct {
		Hint   bool
		Health bool     `json:",omitempty"`
		Seen   bool     `json:",omitempty"` // asks only when the nodes' problems were last seen
		Silent bool     `json:",omitempty"` // asks only which of the nodes' BMCs are known not to answer
		Nodes  []string `json:",omitempty"` // UUIDs of further nodes of the same conductor to report on
		// BMCs have reported an event; that conductor may know some of them by host name.
		BMCs []netip.Addr `json:",omitempty"`
	}
	// Confirmed is the reply to GetConfirmed.
	Confirmed struct {
		At  time.Time            // zero = not since that conductor became the owner
		All map[string]time.Time `json:",omitempty"` // of Nodes, those whose power was confirmed
		// Health holds the requested health of the node and of Nodes, where sensors were read.
		Health map[string]Health `json:",omitempty"`
		// Seen holds the requested times by UUID and by the problem's ID.
		Seen map[string]map[string]time.Time `json:",omitempty"`
		// Silent holds the requested UUIDs.
		Silent []string `json:",omitempty"`
	}
)

// MsgName names the message.
func (GetSensors) MsgName() string { return "GetSensors" }
func (GetEvents) MsgName() string  { return "GetEvents" }

// MsgName names the message.
func (GetConfirmed) MsgName() string { return "GetConfirmed" }
