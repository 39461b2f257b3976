// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import "ferrite/node"

// Arrival is the body of POST /v1/x/enroll/machine: all that a source knows of one machine. It may be sent any number of times.
type Arrival struct {
	UUID        string           `json:"uuid"`            // of its node; the sender chooses that of a new one
	Node        map[string]any   `json:"node"`            // the body of POST /v1/nodes, with the mark of a machine in use
	Ports       []map[string]any `json:"ports,omitempty"` // bodies of POST /v1/ports
	Traits      []string         `json:"traits,omitempty"`
	Maintenance string           `json:"maintenance_reason,omitempty"`

	Serial   string `json:"serial,omitempty"`          // that the BMC should report
	Advisory bool   `json:"serial_advisory,omitempty"` // another number does not hold the node

	// These apply to a node that exists.
	Mark   bool           `json:"mark,omitempty"`    // it gets the mark that Node has
	AddBMC bool           `json:"add_bmc,omitempty"` // it gets the members of Node's driver_info, unless it is verified
	Login  map[string]any `json:"login,omitempty"`   // members of driver_info that it gets after a failed verification

	Ironic *InIronic `json:"ironic,omitempty"` // nil = it has another source
	Manage bool      `json:"manage,omitempty"` // verify the node, and take it over if it is Ironic's
	DryRun bool      `json:"dry_run,omitempty"`
}

// InIronic is what else a node has in Ironic.
type InIronic struct {
	State      node.State       `json:"state"`
	Goal       node.State       `json:"goal,omitempty"`       // in Ferrite; "" = it cannot be taken over now
	Portgroups []map[string]any `json:"portgroups,omitempty"` // bodies of POST /v1/portgroups

	// The rest is copied at the takeover, because it goes stale while Ironic manages the node.
	Instance   map[string]any    `json:"instance,omitempty"`   // instance_uuid, instance_name, instance_info and lessee
	Protection map[string]any    `json:"protection,omitempty"` // protected and protected_reason
	VIFs       map[string]string `json:"vifs,omitempty"`       // by the UUID of their port or port group
	Connectors []map[string]any  `json:"connectors,omitempty"` // bodies of POST /v1/volume/connectors
	Targets    []map[string]any  `json:"targets,omitempty"`    // bodies of POST /v1/volume/targets
	Allocation map[string]any    `json:"allocation,omitempty"` // the body of POST /v1/allocations
}

// Arrived is the answer to an Arrival.
type Arrived struct {
	State   node.State `json:"state,omitempty"` // in which the node was found or created; "" = there is none
	Created bool       `json:"created"`
	Awaits  node.State `json:"awaits,omitempty"` // send the arrival again when the node has reached this state; "" = all is done

	Serial string `json:"serial,omitempty"` // that the BMC has reported
	Held   bool   `json:"held,omitempty"`   // the machine may be in use against its record

	SerialCheck SerialCheck `json:"serial_check,omitempty"` // "" = no number was given, or the work goes on
	Unapplied   []string    `json:"unapplied,omitempty"`    // the columns in which an enrolled node keeps other values
	Warnings    []string    `json:"warnings,omitempty"`     // whole sentences without the node's name

	Error  string `json:"error,omitempty"`
	Status int    `json:"status,omitempty"` // with which Ironic's routes give that error
	Code   string `json:"code,omitempty"`
	Retry  string `json:"retry,omitempty"`
}

// SerialVerdict is the answer of POST /v1/x/nodes/{node}/hardware/compare.
type SerialVerdict struct {
	SerialCheck SerialCheck `json:"serial_check"`
	Error       string      `json:"error,omitempty"` // why the node was put into maintenance; "" = it was not
}

// SerialCheck says how the serial number of a source compares with the one that the BMC has reported.
type SerialCheck string

// The results.
const (
	SerialConfirmed   SerialCheck = "confirmed"
	SerialNotCompared SerialCheck = "not compared"
	SerialDiffers     SerialCheck = "differs"
)
