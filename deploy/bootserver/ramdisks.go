// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"strings"

	"ferrite/deploy/boot"
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

// unknownMachine takes the place of the node's UUID in the URLs for a machine that has no port.
const unknownMachine = "unknown"

// standIn is the node whose inspection ramdisk an unknown machine boots: one that is being inspected to find its ports, or a blank one
// for auto-discovery. nil = unknown machines boot nothing.
func (s *Server) standIn() (found *node.Node) {
	store, err := s.Store()
	if err != nil {
		return nil
	}
	store.Nodes(nil, func(n *node.Node) bool {
		if n.Inspects() && n.BootsAgent() && !cmp.Or(n.Paused, n.Intent).Media && len(persistence.Of[inventory.Port](store, n.UUID)) == 0 {
			found = n
		}
		return found == nil
	})
	if found == nil && s.Discovery {
		return &node.Node{}
	}
	return found
}

// params is the kernel's command line, whether the machine boots from the network or from a CD.
func (s *Server) params(n *node.Node, inspects bool) boot.Params {
	if n.BootsInstance() {
		words := cmp.Or(text(n.InstanceInfo, "kernel_append_params"), text(n.DriverInfo, "kernel_append_params"), s.Append)
		return boot.Params{Instance: true, Append: "root=/dev/ram0 " + words + " " + text(n.InstanceInfo, "ramdisk_kernel_arguments")}
	}
	p := boot.Params{API: s.API, Append: cmp.Or(text(n.DriverInfo, "kernel_append_params"), s.Append)}
	if inspects {
		var urls []string
		for api := range strings.SplitSeq(p.API, ",") {
			urls = append(urls, strings.TrimSuffix(strings.TrimRight(api, "/"), "/v1")+"/v1/continue_inspection")
		}
		p.Inspection, p.Append = strings.Join(urls, ","), p.Append+" "+s.InspectAppend
	}
	return p
}
