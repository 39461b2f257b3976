// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/deploy/agent"
	"ferrite/node"
	"ferrite/node/rootdevice"
)

// params returns the parameters that all step commands share: the node fields that an agent reads. URLs of inject_files may quote them.
// The skip list is resolved against disks.
func (r *runner) params(n *node.Node, disks []any) map[string]any {
	ports := []any{}
	for _, mac := range r.cfg.MACs(n.UUID) {
		ports = append(ports, map[string]any{"address": mac, "node_uuid": n.UUID})
	}
	internal := maps.Clone(object(node.Mask(n.InternalInfo())))
	maps.Copy(internal, r.cfg.Erasure.internalInfo())
	properties := rootdevice.ForAgent(n.Properties, func() []any { return disks })
	return map[string]any{"ports": ports, "node": map[string]any{
		"uuid": n.UUID, "name": n.Name, "properties": object(properties), "extra": object(node.Mask(n.Extra)),
		"instance_info": r.cfg.instanceInfo(n), "driver_info": agentSettings(n), "target_raid_config": object(n.TargetRaidConfig),
		"driver_internal_info": internal,
	}}
}

// stepParams adds the config drive for deploy steps that do not get it as an argument: a site's own installer reads it from the node.
func (r *runner) stepParams(n *node.Node, args map[string]any, disks []any) map[string]any {
	params := r.params(n, disks)
	if drive := n.InstanceInfo["configdrive"]; drive != nil && args["configdrive"] == nil && flows[n.ProvisionState] == "deploy" {
		params["node"].(map[string]any)["instance_info"] = node.With(r.cfg.instanceInfo(n), "configdrive", drive)
	}
	return params
}

// checkArguments refuses a flow before its first in-band step if a user's step lacks an argument that the agent requires.
func (r *runner) checkArguments(n *node.Node, offered []agent.OfferedStep) error {
	first := make(map[[2]string]int, len(offered))
	for k, o := range slices.Backward(offered) {
		first[[2]string{o.Interface, o.Step}] = k
	}
	for _, st := range n.Intent.Steps {
		at, known := first[[2]string{st.Interface, st.Step}]
		d := r.cfg.Drivers.Of(n, st.Interface)
		runsElsewhere := st.OnChildren || d.OutOfBand && d.Runs(st)
		if !known || st.Agent || runsElsewhere {
			continue
		}
		if st.Interface == "raid" && st.Step == "create_configuration" {
			if _, _, err := selectVolumes(n, st.Args); err != nil {
				return err
			}
		}
		for _, name := range slices.Sorted(maps.Keys(offered[at].Args)) {
			if _, given := st.Args[name]; !given && offered[at].Args[name].Required {
				return &node.Error{Op: "RunStep", Node: n.UUID, Kind: node.Unsupported, Text: fmt.Sprintf(
					"step %s.%s lacks the argument %.60q, which the agent requires: add it to args", st.Interface, st.Step, name)}
			}
		}
	}
	return nil
}

// agentSettings is the part of driver_info that configures in-band steps, such as the length of a burn-in. It omits the BMC's address and login.
func agentSettings(n *node.Node) map[string]any {
	settings := maps.Clone(object(n.DriverInfo))
	maps.DeleteFunc(settings, func(key string, _ any) bool { return !strings.HasPrefix(key, "agent_") })
	return node.Mask(settings)
}

func object(m map[string]any) map[string]any {
	if m == nil {
		return map[string]any{}
	}
	return m
}
