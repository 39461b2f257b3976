// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/sim/simtest"
)

func TestAcceptTakesOnlyTheMachineThatIsNamed(t *testing.T) { // I4, I5
	bmcs := simtest.Fleet(t, nil)
	conductorWithNodes(t, 0)
	for i := range 2 {
		succeeds(t, fmt.Sprintf("node enroll n%d --bmc %s --bmc-port %d --bmc-user admin --set bmc_password=password --wait", i, bmcs.Addr(i).Addr(), bmcs.Addr(i).Port()))
	}
	assert.Contains(t, succeeds(t, "node accept n[0-1]"), "nothing to accept")

	succeeds(t, "node maintenance on n0")
	succeeds(t, "node set n0 bmc="+bmcs.Addr(2).Addr().String())
	assert.Regexp(t, `(?s)^1\n.*not accepted.*"SIM-2"`, transcript("node accept n0 --machine SIM-3"))
	assert.Contains(t, succeeds(t, "node show n0"), "ferrite node accept n0")
	assert.Contains(t, succeeds(t, "node accept n0 --machine sim-2"), "accepted")
	assert.NotContains(t, succeeds(t, "node show n0"), "ferrite node accept")

	bmcs.ExchangeAddresses(1, 3)
	succeeds(t, "node set n0 bmc="+bmcs.Addr(1).Addr().String())
	assert.Regexp(t, `(?s)^1\n.*the machine of node n1`, transcript("node accept n0"))
	assert.Regexp(t, `^2\n.*one node`, transcript("node accept n[0-1] --machine SIM-1"))
}
