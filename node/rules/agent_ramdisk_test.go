// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/redfish"
	"ferrite/deploy/direct"
	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/rules"
)

var redfishDrivers = node.Drivers{"redfish": redfish.Skills["redfish"], "direct": &direct.Skills}

func activeRedfishNode() *node.Node {
	n := &node.Node{UUID: "n1", Driver: "redfish", ProvisionState: node.Active, PowerState: node.PowerOn, Interfaces: map[string]string{"deploy": "direct"}}
	for _, kind := range []string{"power", "management", "bios", "raid", "firmware"} {
		n.Interfaces[kind] = "redfish"
	}
	return n
}

func TestWhichStepsNeedTheRamdisk(t *testing.T) {
	step := func(kind, name string) node.StepSpec { return node.StepSpec{Interface: kind, Step: name} }
	bios, hold := step("bios", "factory_reset"), step("deploy", "hold")
	for name, c := range map[string]struct {
		steps          []node.StepSpec
		service, clean bool
	}{
		"BIOS":                            {[]node.StepSpec{bios}, false, false},
		"the BMC's clock":                 {[]node.StepSpec{step("management", "set_bmc_clock")}, false, false},
		"firmware":                        {[]node.StepSpec{step("firmware", "update")}, false, true},
		"RAID":                            {[]node.StepSpec{step("raid", "delete_configuration")}, true, true},
		"one of the agent":                {[]node.StepSpec{bios, step("deploy", "burnin_cpu")}, true, true},
		"one that only an agent may have": {[]node.StepSpec{step("bios", "vendor_tool")}, true, true},
		"on children":                     {[]node.StepSpec{{Interface: "deploy", Step: "erase_devices", OnChildren: true}}, false, false},
		"a wait for a heartbeat":          {[]node.StepSpec{bios, step("deploy", "wait")}, true, true},
		"a hold among others":             {[]node.StepSpec{hold, bios}, false, false},
		"a hold alone":                    {[]node.StepSpec{hold}, true, true},
	} {
		require.Equal(t, c.service, redfishDrivers.BootsRamdisk(activeRedfishNode(), node.SetProvision{ServiceSteps: c.steps}), name)
		require.Equal(t, c.clean, redfishDrivers.BootsRamdisk(activeRedfishNode(), node.SetProvision{CleanSteps: c.steps}), name)
	}
}

// An imported record may name an agent that has long ended.
func TestAForgottenAgentDoesNotTurnARebootIntoARamdiskBoot(t *testing.T) {
	env := node.Env{Self: node.Owner{Name: "c1", Incarnation: 1}, ID: "op", Policy: config.Defaults(rules.RealPolicy()), Facts: node.Facts{Drivers: redfishDrivers}}
	n := activeRedfishNode()
	stale := map[string]any{"agent_url": "https://192.0.2.10:9999"}
	n.DriverInternalInfo = stale
	d, err := rules.Step(env, n, node.SetProvision{Verb: "service", ServiceSteps: []node.StepSpec{{Interface: "bios", Step: "factory_reset"}}})
	require.NoError(t, err)
	require.NotContains(t, d.Node.DriverInternalInfo, "agent_url")

	d.Node.DriverInternalInfo = stale // as in a flow that an earlier version has begun
	done := d.Effects[0].Done()
	done.Learned = &node.Learned{Then: []node.StepSpec{node.RebootStep}}
	d, err = rules.Step(env, d.Node, done)
	require.NoError(t, err)
	require.Equal(t, []node.StepSpec{node.RebootStep}, d.Node.Intent.Steps)
}

func TestACleaningWithoutRamdiskLeavesNoOldSystemRunning(t *testing.T) {
	env := node.Env{Self: node.Owner{Name: "c1", Incarnation: 1}, ID: "op", Policy: config.Defaults(rules.RealPolicy()), Facts: node.Facts{Drivers: redfishDrivers}}
	bios, clock := node.StepSpec{Interface: "bios", Step: "factory_reset"}, node.StepSpec{Interface: "management", Step: "set_bmc_clock"}
	on, off := node.StepSpec{Interface: "power", Step: "power_on"}, node.StepSpec{Interface: "power", Step: "power_off"}
	for name, c := range map[string]struct {
		power        node.PowerState
		steps, added []node.StepSpec
	}{
		"off":                          {node.PowerOff, []node.StepSpec{bios}, []node.StepSpec{off}},
		"on, as after a failed wipe":   {node.PowerOn, []node.StepSpec{bios, clock}, []node.StepSpec{off}},
		"not read yet":                 {node.PowerUnknown, []node.StepSpec{bios}, []node.StepSpec{off}},
		"booted after its power step":  {node.PowerOn, []node.StepSpec{off, bios}, []node.StepSpec{off}},
		"a power step at the end":      {node.PowerOff, []node.StepSpec{bios, on}, nil},
		"a running machine's BMC only": {node.PowerOn, []node.StepSpec{clock}, nil},
	} {
		n := activeRedfishNode()
		n.ProvisionState, n.PowerState = node.Manageable, c.power
		d, err := rules.Step(env, n, node.SetProvision{Verb: "clean", CleanSteps: c.steps})
		require.NoError(t, err, name)
		require.Equal(t, append(c.steps, c.added...), d.Node.Intent.Steps, name)
	}
}
