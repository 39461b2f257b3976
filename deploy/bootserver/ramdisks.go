// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"ferrite/deploy/boot"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// unknownMachine takes the place of the node's UUID in the URLs for a machine that has no port.
const unknownMachine = "unknown"

// standIn is the node that an unknown machine boots as; nil = it boots nothing. It is blank, so that only the settings name kernel, ramdisk
// and parameters: the machine may be anybody's.
func (s *Server) standIn(arch string) *node.Node {
	blank := asReported(&node.Node{}, arch)
	if !s.Discovery && (!s.UnknownCards || !s.seeksMachine()) {
		return nil
	}
	if kernel, ramdisk := s.BootFiles(blank); kernel == "" || ramdisk == "" {
		s.Logger.Warn("a machine is awaited for its inspection, but unknown cards boot only the ramdisk of the settings: set deploy_kernel and deploy_ramdisk there, also by_arch, or create a port for the card that boots", "arch", arch)
		return nil
	}
	return blank
}

// seeksMachine reports whether a node waits for the inventory of a machine that boots from the network, and that machine may be behind
// an unknown card: the node has no port, or none of its ports has asked what to boot since the machine was switched on.
func (s *Server) seeksMachine() (found bool) {
	store, err := s.Store()
	if err != nil {
		return false
	}
	store.Nodes(nil, func(n *node.Node) bool {
		found = n.Inspects() && n.BootsAgent() && !cmp.Or(n.Paused, n.Intent).Media &&
			(n.Awaits(node.BootScript) || !slices.ContainsFunc(persistence.Of[inventory.Port](store, n.UUID), (*inventory.Port).Identifying))
		return !found
	})
	return found
}

// params is the kernel's command line, whether the machine boots from the network or from a CD.
func (s *Server) params(ctx context.Context, n *node.Node, inspects bool, client boot.Client) (boot.Params, error) {
	if n.BootsInstance() {
		return s.instanceParams(n), nil
	}

	api, err := s.agentAPI(ctx, n, client)
	return s.agentParams(n, api, inspects), err
}

// CheckParams reports kernel parameters with which the node's agent, or its ramdisk instance, could not be booted.
func (s *Server) CheckParams(n *node.Node, instance, inspects bool) error {
	if instance {
		return s.instanceParams(n).Validate()
	}
	return s.agentParams(n, s.configuredAPI(n), inspects).Validate()
}

func (s *Server) instanceParams(n *node.Node) boot.Params {
	return boot.Params{Instance: true, Append: "root=/dev/ram0 " + s.appended(n, true) + " " + text(n.InstanceInfo, "ramdisk_kernel_arguments")}
}

func (s *Server) agentParams(n *node.Node, urls string, inspects bool) boot.Params {
	var apis, callbacks []string
	callback := "/v1/continue_inspection"
	if i := cmp.Or(n.Paused, n.Intent); i != nil && i.Media { // only this node's machine gets the CD, so it needs no address to be recognized
		callback += "?node_uuid=" + n.UUID
	}
	for api := range strings.SplitSeq(urls, ",") {
		api = strings.TrimSuffix(strings.TrimRight(api, "/"), "/v1") // the agent appends it
		apis, callbacks = append(apis, api), append(callbacks, api+callback)
	}
	p := boot.Params{API: strings.Join(apis, ","), Append: s.appended(n, false), Trust: s.trust()}
	if inspects {
		p.Inspection, p.Append = strings.Join(callbacks, ","), p.Append+" "+s.InspectAppend
	}
	return p
}
