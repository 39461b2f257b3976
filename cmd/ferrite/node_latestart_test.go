// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/cluster/conductor"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

func TestAStartThatWaitsIsExplained(t *testing.T) { // S27
	slow.Costly(t)
	bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 })
	conductorWithNodes(t, 0, func(c *conductor.Config) { c.Policy.ChangeTimeout = 20 * time.Second })
	succeeds(t, fmt.Sprintf("node enroll m --bmc %s --bmc-port %d --bmc-user admin --set bmc_password=password --wait", bmcs.Addr(0).Addr(), bmcs.Addr(0).Port()))
	succeeds(t, "node power on m --wait")
	bmcs.BMC(0).HoldNext("power off", time.Hour)
	succeeds(t, "node power off m --wait") // it is repeated

	const why = `The start waits, because an earlier power-off may still take effect.*\s+The wait ends by itself, by 20`
	assert.Regexp(t, "m  "+why, transcript("node power on m --wait --timeout 12s"))
	shown := transcript("node show m")
	assert.Regexp(t, why, shown)
	assert.NotContains(t, shown, "node release")

	succeeds(t, "node power off m --wait")
	assert.Regexp(t, "(?s)^0\n.*\njob .*m  "+why, transcript("node power on m --max-failures 0"))
}
