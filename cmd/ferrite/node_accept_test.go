// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

func TestAcceptTakesOnlyTheMachineThatIsNamed(t *testing.T) { // I4, I5
	bmcs := simtest.Fleet(t, nil)
	conductorWithNodes(t, 0)
	for i := range 2 {
		succeeds(t, fmt.Sprintf("node enroll n%d --bmc %s --bmc-port %d --bmc-user admin --set bmc_password=password --wait", i, bmcs.Addr(i).Addr(), bmcs.Addr(i).Port()))
	}
	assert.Contains(t, succeeds(t, "node accept n[0-1]"), "nothing to accept")

	succeeds(t, "node maintenance on n0")
	assert.NotContains(t, succeeds(t, "node set n0 bmc="+bmcs.Addr(2).Addr().String()), "same BMC")
	assert.Regexp(t, `(?s)^1\n.*not accepted.*"SIM-2"`, transcript("node accept n0 --machine SIM-3"))
	assert.Contains(t, succeeds(t, "node show n0"), "$ ferrite node accept n0 --machine SERIAL\n")
	assert.Contains(t, succeeds(t, "node accept n0 --machine sim-2"), "accepted")
	assert.NotContains(t, succeeds(t, "node show n0"), "ferrite node accept")

	bmcs.ExchangeAddresses(1, 3)
	succeeds(t, "node set n0 bmc="+bmcs.Addr(1).Addr().String())
	assert.Regexp(t, `(?s)^1\n.*the machine of node n1`, transcript("node accept n0"))
	assert.Regexp(t, `^2\n.*one node`, transcript("node accept n[0-1] --machine SIM-1"))
}

func TestSetWarnsOfASharedBMC(t *testing.T) {
	conductorWithNodes(t, 0)
	for i := range 2 {
		succeeds(t, fmt.Sprintf("node enroll n%d --bmc 127.9.0.%d --bmc-user admin --set bmc_password=password", i, i+1))
	}
	for _, c := range []struct{ change, shared string }{
		{"n0 bmc=127.9.0.2 --dry-run", "n[0-1]"},
		{"n0 driver_info.ipmi_address=127.9.0.2 --dry-run", "n[0-1]"},
		{`n0 driver_info:={"ipmi_address":"127.9.0.2"} --dry-run`, "n[0-1]"},
		{"n[0-1] driver_info.ipmi_address=127.9.9.9 --dry-run", "n[0-1]"},
		{"n0 bmc=127.9.0.2 bmc_port:=7 --dry-run", ""},
		{"n1 bmc=127.9.0.2", ""},
		{"n0 bmc=127.9.0.2 name=renamed", "n[0-1]"},
	} {
		out := succeeds(t, "node set "+c.change)
		if c.shared == "" {
			assert.NotContains(t, out, "same BMC", c.change)
		} else {
			assert.Contains(t, out, "gives the nodes "+c.shared+" the same BMC", c.change)
		}
	}
}

func TestThePowerOfANewMachineIsNotCut(t *testing.T) { // I4
	slow.Costly(t)
	bmcs := simtest.Fleet(t, nil)
	conductorWithNodes(t, 0)
	succeeds(t, fmt.Sprintf("node enroll n0 --bmc %s --bmc-port %d --bmc-user admin --set bmc_password=password --wait", bmcs.Addr(0).Addr(), bmcs.Addr(0).Port()))
	bmcs.BMC(2).SetPower(true)
	succeeds(t, "node set n0 bmc="+bmcs.Addr(2).Addr().String())
	transcript("node inventory n0 --refresh")
	require.Contains(t, succeeds(t, "node show n0"), "new machine")
	succeeds(t, "node power on n0 --wait")

	for _, verb := range []string{"off", "reboot", "soft-off", "soft-reboot"} {
		assert.Regexp(t, `(?s)^1\n.*"SIM-2".*"SIM-0"`, transcript("node power "+verb+" n0 --wait"))
	}
	assert.True(t, bmcs.BMC(2).Power())

	succeeds(t, "node accept n0 --machine SIM-2")
	succeeds(t, "node power off n0 --wait")
	assert.False(t, bmcs.BMC(2).Power())
}

func TestADryRunWarnsOfAnUnprovenMachineAtANewAddress(t *testing.T) { // I4
	slow.Costly(t)
	bmcs := simtest.Fleet(t, nil)
	conductorWithNodes(t, 0)
	succeeds(t, fmt.Sprintf("node enroll n0 --bmc %s --bmc-port %d --bmc-user admin --set bmc_password=password --wait", bmcs.Addr(0).Addr(), bmcs.Addr(0).Port()))
	succeeds(t, "node maintenance on n0") // the first command is then the first to reach the address
	succeeds(t, "node set n0 bmc="+bmcs.Addr(2).Addr().String())

	succeeds(t, "node power on n0 --wait")
	assert.Contains(t, transcript("node power off n0 --dry-run"), "warning: n0: The machine at the BMC's new address")

	succeeds(t, "node accept n0 --machine SIM-2")
	assert.NotContains(t, transcript("node power off n0 --dry-run"), "new address")
}
