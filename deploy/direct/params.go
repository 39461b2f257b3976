// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"strings"

	"ferrite/node"
)

// erasureConcurrency is how many disks an agent erases at once. It is Ironic's default; the agent's own is 1.
const erasureConcurrency = 4

// params returns the parameters that all step commands share: the node fields that an agent reads. URLs of inject_files may quote them.
func (r *runner) params(n *node.Node) map[string]any {
	ports := []any{}
	for _, mac := range r.cfg.MACs(n.UUID) {
		ports = append(ports, map[string]any{"address": mac, "node_uuid": n.UUID})
	}
	return map[string]any{"ports": ports, "node": map[string]any{
		"uuid": n.UUID, "name": n.Name, "properties": object(n.Properties), "extra": object(node.Mask(n.Extra)),
		"instance_info": object(node.Mask(n.InstanceInfo)), "driver_info": agentSettings(n), "target_raid_config": object(n.TargetRaidConfig),
		"driver_internal_info": node.With(node.Mask(n.DriverInternalInfo), "disk_erasure_concurrency", erasureConcurrency),
	}}
}

// agentSettings is the part of driver_info that configures in-band steps, such as the length of a burn-in. It omits the BMC's address and login.
func agentSettings(n *node.Node) map[string]any {
	settings := map[string]any{}
	for key, value := range n.DriverInfo {
		if strings.HasPrefix(key, "agent_") {
			settings[key] = value
		}
	}
	return node.Mask(settings)
}

func object(m map[string]any) map[string]any {
	if m == nil {
		return map[string]any{}
	}
	return m
}
