// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"time"

	"ferrite/node"
)

// Chassis is a group of nodes, such as a rack or an enclosure (spec api-endpoints.md, chassis).
type Chassis struct {
	UUID        string
	Description string         `patch:"description"`
	Extra       map[string]any `patch:"extra"`
	CreatedAt   time.Time
	UpdatedAt   time.Time

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// ChassisRules are the rules for chassis. A chassis with nodes cannot be deleted.
var ChassisRules = resource(Resource[Chassis]{
	Object: "chassis", Title: "Chassis",
	Head: func(x *Chassis) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
	Allow: func(at Around, old, next *Chassis) error {
		if next != nil {
			return nil
		}
		if in := at.Nodes(func(n *node.Node) bool { return n.ChassisUUID == old.UUID }); in > 0 {
			return no(node.Invalid, "Cannot complete the requested action because chassis %s contains nodes: found %d, wanted none.", old.UUID, in)
		}
		return nil
	},
})
