// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"encoding/json"
	"fmt"
	"time"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/node"
)

// checkRAID refuses create_configuration without a target: the agent would do nothing and report success.
func checkRAID(c bmc.StepCall) error {
	disks, _ := c.Node.TargetRaidConfig["logical_disks"].([]any)
	if c.Step.Interface != "raid" || c.Step.Step != "create_configuration" || len(disks) > 0 {
		return nil
	}
	return &node.Error{Op: "RunStep", Node: c.Node.UUID, Kind: node.Unsupported, Text: "the node has no target RAID configuration: " +
		"set one with baremetal node set --target-raid-config"}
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
