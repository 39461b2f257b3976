// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Fast track keeps the agent of an inspection or a cleaning running, and the next cleaning or deployment skips its boot (ADR 48).
//
// The steps of a flow are the same with and without it. What is known of the agent is in Intent.Boot during a flow and in Node.Standby
// between flows. A record with neither, such as one of 0.2.0, costs a boot.

// AgentBoot describes one boot of an agent.
type AgentBoot struct {
	Digest  string    // of its files, their versions and its parameters; "" = the agent must not be kept
	Op      string    // ID of the operation that booted it
	At      time.Time // when the boot began
	ReadyCD bool      `json:",omitzero"` // it may still read a ready-made ISO image, which has no token and stays in the drive
	Certain bool      `json:",omitzero"` // the machine gets this ramdisk even if the boot server does not recognize it
}

// FoundAgent is the result of StepFindAgent.
type FoundAgent struct {
	Boot    AgentBoot // what the machine would boot now, without Op and At; an empty Digest = that is not known
	Answers bool      // the node's waiting agent has proved that it is idle and the same as before
	Why     string    // why the digest is empty, or the agent has not answered
}

// StepFindAgent is a part of an agent's boot. The deploy driver identifies the ramdisk, and asks a waiting agent for proof.
const StepFindAgent = "look for a waiting agent"

// FastTrack returns the node's own choice in driver_info; nil = it has none.
func (n *Node) FastTrack() (*bool, error) {
	v := n.DriverInfo["fast_track"]
	if v == nil {
		return nil, nil // the setting decides
	}
	switch strings.ToLower(strings.TrimSpace(fmt.Sprint(v))) {
	case "1", "t", "true", "on", "y", "yes":
		return new(true), nil
	case "0", "f", "false", "off", "n", "no":
		return new(false), nil
	}
	return new(false), fmt.Errorf("fast_track in driver_info is %.40q: wanted true or false", fmt.Sprint(v))
}

// NeedsRecognition reports whether the operation cannot know yet what its machine boots. A machine that the boot server does not
// recognize gets the ramdisk of the settings, which is not this node's.
func (i *Intent) NeedsRecognition() bool {
	bootsNow := i.Boot != nil && i.Boot.Op == i.ID
	return bootsNow && !i.Boot.Certain && i.Seen.Stage < BootScript
}

// AwaitsRecognition reports whether fast track keeps the agent of this boot only after the report of BootScript.
func (n *Node) AwaitsRecognition() bool {
	return n.Awaits(BootScript) && cmp.Or(n.Paused, n.Intent).NeedsRecognition()
}

// KeptBoot returns the boot of an agent that has outlasted the flow that booted it; nil = the node has none.
func (n *Node) KeptBoot() *AgentBoot {
	if i := cmp.Or(n.Paused, n.Intent); i != nil && i.Boot != nil && i.Boot.Op != i.ID {
		return i.Boot
	}
	return n.Standby
}
