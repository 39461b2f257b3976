// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"time"

	"ferrite/node"
)

// Hardware is the inventory from a node's last successful inspection. The node's owner writes it (S2). It is kept on disk alone.
type Hardware struct {
	UUID       string // of the node
	Inventory  map[string]any
	PluginData map[string]any
	CreatedAt  time.Time
	UpdatedAt  time.Time

	Parts []node.Large // stand for the content where the store has not read it, as in a change; nil after Get

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// HardwareRules describe the record to the store; no request changes it.
var HardwareRules = resource(Resource[Hardware]{
	Object: "inventory", Title: "Inventory",
	Head: func(x *Hardware) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
})

// Inspected is the result of an inspection's hooks and rules.
type Inspected struct {
	node.Findings
	Ports    []*Port   // all ports that the node is to have; a new one has no UUID yet
	Hardware *Hardware // nil = nothing to store
}
