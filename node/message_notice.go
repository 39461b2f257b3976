// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"
)

// Status of a notification, the last word of its event type.
type Status string

// Statuses.
const (
	Start   Status = "start"
	End     Status = "end"
	Success Status = "success"
	Failure Status = "error"
)

// Notice is one notification to be written in the entry of the change that it reports (N1). Package notify turns it into Ironic's
// versioned payload. Level is error for Failure, else info.
type Notice struct {
	Object string // "node", "port"
	Action string // "create", "update", "delete", "maintenance_set", "power_set", "power_state_corrected", "provision_set", "console_set", "console_restore", "console_stop"
	Status Status
	API    bool      // publisher ironic-api.<name>, else ironic-conductor.<name>
	At     time.Time // UTC, of the envelope
	Node   *Node     // the node as the payload shows it
	Other  any       // the object when it is not a node: *inventory.Port

	Request   string    // id of the API request behind it, which a change of owner keeps; "" = none
	Requester Requester // of that request

	ToPower    PowerState // power_set: as requested
	FromPower  PowerState // power_state_corrected: "" = null
	Event      string     // provision_set
	PrevState  State      // provision_set
	PrevTarget State      // provision_set, "" = null

	PowerUpdate bool // N3: Nova hears the power state of Node, if that has an instance
}

// Requester is the caller that the notifications of a request name; zero = they name nobody.
type Requester struct {
	User    string `json:",omitzero"` // the ID, or the name of a user without one
	Project string `json:",omitzero"` // the ID; "" = the system scope
}
