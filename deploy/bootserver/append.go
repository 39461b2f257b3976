// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"strings"

	"ferrite/node"
)

// siteWord stands for the site's kernel parameters in those of a node.
const siteWord = "%default%"

// bootsByBMC reports whether a node's boot interface is one of those that Ironic's section [redfish] is for.
func bootsByBMC(n *node.Node) bool { return strings.Contains(n.Interfaces["boot"], "redfish") }

// appended returns the further kernel parameters of a node's agent, or of its ramdisk instance. Unlike in Ironic, instance_info has no
// say over the agent: a lessee may write it, and the agent erases the disks for the next tenant.
func (s *Server) appended(n *node.Node, instance bool) string {
	site := s.Append
	if bootsByBMC(n) {
		site = cmp.Or(s.RedfishAppend, site)
	}
	own := text(n.DriverInfo, "kernel_append_params")
	if instance {
		own = cmp.Or(text(n.InstanceInfo, "kernel_append_params"), own)
	}
	return strings.ReplaceAll(cmp.Or(own, siteWord), siteWord, site)
}
