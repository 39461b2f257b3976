// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"

	"ferrite/node"
	"ferrite/persistence"
)

// noInstallers names a conductor that may take a node over and cannot continue an installation; "" = there is none. A stopped one counts
// as it was at its last start, because it may come back at any time. One without boot_listen registers without the mark.
func (c *Conductor) noInstallers(n *node.Node) (name string) {
	c.shelf.Scan(persistence.KindConductor, "", func(r persistence.Record) bool {
		var m member
		b, _ := r.Value.([]byte)
		_ = json.Unmarshal(b, &m) // one that cannot be read is not known to have the mark
		canRun := c.cfg.Cluster != nil || r.ID == c.cfg.Name
		if canRun && !m.Installers && m.Group == n.ConductorGroup {
			name = r.ID
		}
		return name == ""
	})
	return name
}
