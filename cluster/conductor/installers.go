// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import "ferrite/node"

// noInstallers names a conductor that may take a node over and cannot continue an installation; "" = there is none. A stopped one counts
// as it was at its last start, because it may come back at any time. One without boot_listen registers without the mark.
func (c *Conductor) noInstallers(n *node.Node) string {
	for name, m := range c.registered.All() {
		canRun := c.cfg.Cluster != nil || name == c.cfg.Name
		if canRun && !m.Installers && m.Group == n.ConductorGroup {
			return name
		}
	}
	return ""
}
