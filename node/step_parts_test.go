// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node_test

import (
	"testing"

	"ferrite/node"
)

// A BMC's task may reboot the machine. Without a ramdisk in the flow, nothing would boot the instance after an agent.
func TestWhatBootsDuringATaskOfTheBMC(t *testing.T) {
	task := node.StepSpec{Interface: "bios", Step: "await_settings", Kept: true}
	for agent, steps := range map[bool][]node.StepSpec{false: {task}, true: {task, {Step: "boot the instance"}}} {
		n := &node.Node{ProvisionState: node.ServiceWait, Paused: &node.Intent{Agent: true, Waits: node.WaitTask, Steps: steps}}
		if n.BootsAgent() != agent {
			t.Errorf("with steps %v the agent boots: %v, wanted %v", steps, !agent, agent)
		}
	}
}
