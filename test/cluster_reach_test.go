// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/test/internal/rig"
)

func TestClusterMovesTheNodesOfAConductorWithoutBMCs(t *testing.T) { // S21
	if !long() {
		t.Skip(`"make chaos" runs it`)
	}
	t.Parallel()
	if inOwnNet(t) {
		return
	}
	lan := rig.NewLAN(t, 3)
	if lan == nil {
		t.Skip("SKIPPED: a firewall needs network namespaces")
	}

	const nodes = 18 // too few for the freeze of a subnet
	f := newFarm(t, nodes)
	e := preparedAt(t, lan.Hosts, "--sync-power-state-interval", "3s", "--power-state-sync-max-retries", "1",
		"--gossip-profile", "lan")
	for i, s := range e.all {
		s.in = lan.Inside(i)
	}
	e.startAll()
	for i := range nodes {
		name := fmt.Sprint("n", i)
		e.must(http.StatusCreated, "POST", "/v1/nodes",
			map[string]any{"driver": "ipmi", "name": name, "driver_info": f.driverInfo(i)})
		e.must(http.StatusAccepted, "PUT", "/v1/nodes/"+name+"/states/provision", map[string]any{"target": "manage"})
		e.await(name, provision("manageable"))
	}

	owner := func() any { return e.must(http.StatusOK, "GET", "/v1/x/cluster/owners/n0", nil)["placed"] }
	victim := 0
	for e.all[victim].name() != owner() {
		victim++
	}
	lost := e.all[victim]
	peer := e.others(lost)[0]
	inMaintenance := func() any { return e.must(http.StatusOK, "GET", "/v1/nodes?maintenance=true", nil)["nodes"] }
	members := func() string { return fmt.Sprint(e.must(http.StatusOK, "GET", "/v1/x/cluster", nil)) }
	await := func(what string, holds func() bool) {
		began := time.Now()
		testwait.Within(t, 3*time.Minute, what, func() bool {
			time.Sleep(time.Second / 2)
			require.Empty(t, inMaintenance())
			return holds()
		})
		t.Logf("%s after %s", what, time.Since(began).Round(time.Second))
	}
	moved := func() bool { return strings.Contains(members(), "has drained itself") && owner() != lost.name() }

	repair := lan.DropBMCs(victim)
	await("the nodes have moved", moved)
	warning := lost.name() + " gets no answer from BMCs in 127.1.0.0/24"
	t.Log(must(t, warning, "cluster", "members", "--api", peer.api))
	report, _ := command(t, "doctor", "--api", peer.api)
	assert.Contains(t, report, warning)
	_, page := lost.page("/metrics")
	assert.Contains(t, page, "conductor_bmc_subnets_lost 1")

	e.must(http.StatusAccepted, "PUT", "/v1/nodes/n0/states/power", map[string]any{"target": "power on"})
	e.await("n0", power("power on"))

	lost.p.kill()
	e.startAll()
	await("they have moved again after a restart", moved)

	repair()
	await("the repair is seen", func() bool { return strings.Contains(members(), "127.1.0.0/24 again") })
	assert.NotEqual(t, lost.name(), owner())
	await("the nodes are back", func() bool { return owner() == lost.name() })

	// A dead switch moves nothing, and its machines fail as they do at a lone conductor.
	for i := range e.all {
		lan.DropBMCs(i)
	}
	for i := range nodes {
		e.await(fmt.Sprint("n", i), map[string]any{"fault": "power failure"})
		assert.NotContains(t, members(), "draining")
	}
	assert.Equal(t, []string{"power on"}, f.commands(0))
}
