// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"strings"

	"ferrite/deploy/boot"
	"ferrite/node"
)

// unknownMachine takes the place of the node's UUID in the URLs for a machine that has no port.
const unknownMachine = "unknown"

// standIn is the node whose inspection ramdisk an unknown machine boots: one that is being inspected to find its ports, or a blank one
// for auto-discovery. nil = unknown machines boot nothing.
func (c *Conductor) standIn() (found *node.Node) {
	c.store.Nodes(nil, func(n *node.Node) bool {
		if n.Inspects() && n.BootsAgent() && len(c.macs(n.UUID)) == 0 {
			found = n
		}
		return found == nil
	})
	if found == nil && c.cfg.Discovery.Enabled && c.cfg.Policy.Ramdisk {
		return &node.Node{}
	}
	return found
}

// ramdisk names the kernel or ramdisk that a node boots now.
func (c *Conductor) ramdisk(n *node.Node, part boot.Part) string {
	kernel, ramdisk := c.cfg.Direct.AgentFiles(n, n.Rescues())
	if part == boot.Initrd {
		return ramdisk
	}
	return kernel
}

// bootParams is the kernel's command line.
func (c *Conductor) bootParams(n *node.Node, inspects bool) boot.Params {
	own, _ := n.DriverInfo["kernel_append_params"].(string)
	p := boot.Params{API: c.agentAPI(), Append: cmp.Or(own, c.cfg.Boot.Append)}
	if inspects {
		var urls []string
		for api := range strings.SplitSeq(p.API, ",") {
			urls = append(urls, strings.TrimSuffix(strings.TrimRight(api, "/"), "/v1")+"/v1/continue_inspection")
		}
		p.Inspection, p.Append = strings.Join(urls, ","), p.Append+" "+c.cfg.Boot.InspectAppend
	}
	return p
}
