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

func TestClusterGivesUpNoNodeOverALossyLink(t *testing.T) { // S21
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

	const nodes = 19 // too few for the freeze of a subnet
	f := newFarm(t, nodes)
	e := preparedAt(t, lan.Hosts, "--sync-power-state-interval", "3s", "--power-state-sync-max-retries", "0",
		"--gossip-profile", "lan")
	for i, s := range e.all {
		s.in = lan.Inside(i)
	}
	e.startAll()

	owned := map[any][]int{}
	for i := range nodes {
		name := fmt.Sprint("n", i)
		e.must(http.StatusCreated, "POST", "/v1/nodes",
			map[string]any{"driver": "ipmi", "name": name, "driver_info": f.driverInfo(i)})
		e.must(http.StatusAccepted, "PUT", "/v1/nodes/"+name+"/states/provision", map[string]any{"target": "manage"})
		e.await(name, provision("manageable"))
		owner := e.must(http.StatusOK, "GET", "/v1/x/cluster/owners/"+name, nil)["placed"]
		owned[owner] = append(owned[owner], i)
	}
	victim := 0
	for len(owned[e.all[victim].name()]) <= nodes/3 {
		victim++
	}
	lossy := e.all[victim].name()
	dead := owned[lossy][0]
	deadName := fmt.Sprint("n", dead)

	members := func() string { return fmt.Sprint(e.must(http.StatusOK, "GET", "/v1/x/cluster", nil)) }
	givenUp := func() []any {
		return e.must(http.StatusOK, "GET", "/v1/nodes?maintenance=true", nil)["nodes"].([]any)
	}
	await := func(what string, holds func() bool) {
		began := time.Now()
		testwait.Within(t, 4*time.Minute, what, func() bool {
			time.Sleep(time.Second / 2)
			for _, n := range givenUp() {
				require.Equal(t, deadName, n.(map[string]any)["name"], "a sound node is in maintenance")
			}
			return holds()
		})
		t.Logf("%s after %s", what, time.Since(began).Round(time.Second))
	}

	repair := lan.LoseFromBMCs(victim, 50)
	f.put(dead, map[string]any{"dead": true})
	await("the dead BMC is given up", func() bool { return len(givenUp()) == 1 })

	unnamed := time.Now()
	await("the conductor has been named for a minute", func() bool {
		if !strings.Contains(members(), "BMCs in 127.1.0.0/24") {
			unnamed = time.Now()
		}
		return time.Since(unnamed) > time.Minute
	})

	repair()
	lan.LoseFromBMCs(victim, 80)
	await("it has drained itself", func() bool { return strings.Contains(members(), "drained_itself:true") })
	for _, s := range e.all {
		_, page := s.page("/metrics")
		assert.Equal(t, s.name() == lossy, strings.Contains(page, "conductor_bmc_subnets_lost 1"), s.name())
	}
}
