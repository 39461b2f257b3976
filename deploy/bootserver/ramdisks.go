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
		return s.instanceParams(n)
	}
	return s.agentParams(n, inspects)
}

// CheckParams reports kernel parameters with which the node's agent, or its ramdisk instance, could not be booted.
func (s *Server) CheckParams(n *node.Node, instance, inspects bool) error {
	if instance {
		return s.instanceParams(n).Validate()
	}
	return s.agentParams(n, inspects).Validate()
}

func (s *Server) instanceParams(n *node.Node) boot.Params {
	words := cmp.Or(text(n.InstanceInfo, "kernel_append_params"), text(n.DriverInfo, "kernel_append_params"), s.Append)
	return boot.Params{Instance: true, Append: "root=/dev/ram0 " + words + " " + text(n.InstanceInfo, "ramdisk_kernel_arguments")}
}

func (s *Server) agentParams(n *node.Node, inspects bool) boot.Params {
	var apis, callbacks []string
	for api := range strings.SplitSeq(s.API, ",") {
		api = strings.TrimSuffix(strings.TrimRight(api, "/"), "/v1") // the agent appends it
		apis, callbacks = append(apis, api), append(callbacks, api+"/v1/continue_inspection")
	}
	p := boot.Params{API: strings.Join(apis, ","), Append: cmp.Or(text(n.DriverInfo, "kernel_append_params"), s.Append)}
	if inspects {
		p.Inspection, p.Append = strings.Join(callbacks, ","), p.Append+" "+s.InspectAppend
	}
	return p
}
