// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWhenARamdisksLogsAreDue(t *testing.T) {
	erase := StepSpec{Interface: "deploy", Step: "erase_devices", Agent: true}
	working := func(state State, waits Wait, step StepSpec) *Node {
		return &Node{
			ProvisionState: state, PowerState: PowerOn, Intent: &Intent{ID: "op", Agent: true, Waits: waits, Steps: []StepSpec{step}},
			DriverInternalInfo: map[string]any{AgentURLKey: "http://agent.example", AgentTokenKey: "token"},
		}
	}
	cleans, failed := working(Cleaning, "", erase), &Node{ProvisionState: CleanFailed, PowerState: PowerOn}
	unheard := working(Cleaning, "", erase)
	unheard.DriverInternalInfo = nil
	rescueStep := StepSpec{Interface: "rescue", Step: "rescue", Agent: true}
	rescues, awaitsRescue := working(Rescuing, "", rescueStep), working(RescueWait, "", rescueStep)
	awaitsRescue.DriverInternalInfo = nil
	off := Effect{Kind: DrivePower, Act: PowerOff}
	for name, row := range map[string]struct {
		old, next *Node
		effect    Effect
		requested bool
		want      string
	}{
		"a failure":                        {cleans, failed, off, false, "failed"},
		"a failure without an agent":       {unheard, failed, off, false, ""},
		"a failure before the boot":        {working(Cleaning, "", StepSpec{Step: StepBoot}), failed, off, false, ""},
		"an abort of a running step":       {working(CleanWait, WaitTask, erase), failed, off, true, ""},
		"an abort of a held service":       {working(ServiceHold, WaitPerson, erase), &Node{ProvisionState: Active}, off, true, "failed"},
		"the next step":                    {cleans, cleans, Effect{Kind: RunStep, Step: erase}, false, ""},
		"a first heartbeat":                {unheard, cleans, Effect{Kind: RunStep, Step: erase}, false, ""},
		"a first heartbeat that rescues":   {awaitsRescue, rescues, Effect{Kind: RunStep, Step: rescueStep}, false, "ok"},
		"a power off":                      {cleans, cleans, off, false, "ok"},
		"the wait for the agent's own":     {cleans, cleans, Effect{Kind: DrivePower, Act: PowerOff, Grace: agentGrace}, false, ""},
		"the agent's shutdown":             {cleans, cleans, Effect{Kind: RunStep, Step: StepSpec{Interface: "deploy", Step: "tear_down_agent"}}, false, "ok"},
		"a reset instead of a power off":   {cleans, unheard, Effect{}, false, "ok"},
		"a flow that leaves the agent":     {cleans, &Node{ProvisionState: Available, PowerState: PowerOn}, Effect{}, false, "ok"},
		"a machine that is off":            {cleans, &Node{ProvisionState: Available, PowerState: PowerOff}, Effect{}, false, ""},
		"an inspection brings its own log": {working(Inspecting, "", erase), working(Inspecting, "", erase), off, false, ""},
	} {
		got := ""
		if o, due := LogsDue(LogSource(row.old, row.next), row.next, []Effect{row.effect}, row.requested); due {
			got = map[bool]string{true: "failed", false: "ok"}[o.Failed]
		}
		assert.Equal(t, row.want, got, name)
	}
}
