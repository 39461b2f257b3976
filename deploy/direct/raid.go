// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"ferrite/deploy/agent"
	"ferrite/node"
)

// selectVolumes applies create_root_volume and create_nonroot_volumes to the target, and removes them: the agent's create_configuration
// takes neither. It refuses an empty target, for which the agent would do nothing and report success.
func selectVolumes(n *node.Node, args map[string]any) (*node.Node, map[string]any, error) {
	refuse := func(text string) error {
		return &node.Error{Op: "RunStep", Node: n.UUID, Kind: node.Unsupported, Text: text}
	}
	disks, _ := n.TargetRaidConfig["logical_disks"].([]any)
	if len(disks) == 0 {
		return nil, nil, refuse("the node has no target RAID configuration: set one with baremetal node set --target-raid-config")
	}
	disks, args = slices.Clone(disks), maps.Clone(args)
	for key, root := range map[string]bool{"create_root_volume": true, "create_nonroot_volumes": false} {
		switch args[key] {
		case nil, true:
		case false:
			disks = slices.DeleteFunc(disks, func(item any) bool {
				disk, _ := item.(map[string]any)
				isRoot, _ := disk["is_root_volume"].(bool)
				return isRoot == root
			})
		default:
			return nil, nil, refuse(fmt.Sprintf("%s is %.40q: wanted true or false, without quotes", key, fmt.Sprint(args[key])))
		}
		delete(args, key)
	}
	if len(disks) == 0 {
		return nil, nil, refuse("create_root_volume and create_nonroot_volumes leave no volume of the target RAID configuration: wanted at least one")
	}
	n = n.Clone()
	n.TargetRaidConfig = node.With(n.TargetRaidConfig, "logical_disks", disks)
	return n, args, nil
}

// softwareRAID reports whether the node has or is to get a software array, each of whose disks needs the boot loader.
func softwareRAID(n *node.Node) bool {
	for _, config := range []map[string]any{n.TargetRaidConfig, n.RaidConfig} {
		disks, _ := config["logical_disks"].([]any)
		for _, item := range disks {
			if disk, _ := item.(map[string]any); str(disk, "controller") == "software" {
				return true
			}
		}
	}
	return false
}

// maxRAIDResult bounds what an agent can put into the node's record, in bytes.
const maxRAIDResult = 32 << 10

// raidResult is the configuration that a successful RAID step of the agent leaves behind; nil for other steps.
func raidResult(c agent.Command) (*node.Learned, error) {
	if c.Step.Interface != "raid" {
		return nil, nil
	}
	switch c.Step.Name {
	case "delete_configuration":
		return &node.Learned{RaidConfig: map[string]any{}}, nil
	case "create_configuration", "apply_configuration":
		var config map[string]any
		if len(c.Result) > maxRAIDResult || json.Unmarshal(c.Result, &config) != nil || config["logical_disks"] == nil {
			return nil, fmt.Errorf("the agent's result of raid.%s has %d bytes: wanted an object with logical_disks, of at most %d", c.Step.Name, len(c.Result), maxRAIDResult)
		}
		config["last_updated"] = time.Now().UTC().Format("2006-01-02 15:04:05.000000")
		return &node.Learned{RaidConfig: config}, nil
	}
	return nil, nil
}
