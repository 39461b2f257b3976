// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// TestClusterDeploysOutliveTheAgentsOnlyAddress has no balancer. The conductor that has booted all machines is lost while they write their
// images, and with it all their heartbeats. With REAL_PACE=1, the agents keep their real pace and each step takes minutes.
func TestClusterDeploysOutliveTheAgentsOnlyAddress(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(*site){"killed": func(s *site) { s.p.kill() }, "frozen": func(s *site) { s.p.halt() }} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			speed, step := "100", 11*time.Second // as long as 6 to 12 heartbeats, and longer than a new step is polled
			if os.Getenv("REAL_PACE") != "" {
				speed, step = "1", 7*time.Minute
			}
			y := preparedYard(t, killable(t), func(*site) []string { return []string{"FAILPOINTS_SPEED=" + speed} })
			y.startAll()
			y.farm = newFarm(t, 50, "--agents", "--boot-url", y.boots[0], "--agent-speed", speed, "--agent-step", step.String())
			victim, survivor := y.all[0], y.all[1]
			report, _ := command(t, append([]string{"doctor", "--no-probe", "--api", survivor.api}, survivor.args...)...)
			assert.Regexp(t, `(?m)^warn +boot: boot_url +it names no host`, report)

			nodes := y.availableOnEveryConductor()
			for _, id := range nodes {
				(&expedition{yard: y}).prepare(id)
				y.must(http.StatusAccepted, "PUT", "/v1/nodes/"+id+"/states/provision", map[string]any{"target": "active"})
			}
			for machine := range nodes {
				testwait.Until(t, "an agent to write its image", func() bool { begun, _ := steps(y.ledger(machine).Commands); return len(begun) > 0 })
			}
			lose(victim)
			defer victim.p.kill()

			lost := time.Now()
			for machine, id := range nodes {
				var doc map[string]any
				testwait.Within(t, testwait.Timeout+3*step, fmt.Sprintf("the deployment of machine %d", machine), func() bool {
					_, doc, _, _ = y.do(survivor, "GET", "/v1/nodes/"+id, nil, nil)
					return has(doc, provision("active")) || failed(doc)
				})
				require.Equal(t, "active", doc["provision_state"], doc["last_error"])
				told := y.ledger(machine).Commands
				names, _ := steps(told)
				assert.Equal(t, []string{"write_image"}, names)
				assert.Contains(t, fmt.Sprint(told), "install_bootloader", "a long command that begins after the loss")
				assert.Equal(t, told[0].Boot, told[len(told)-1].Boot, "one agent has done all the work")
			}
			t.Logf("%d deployments have ended %.0f s after the loss", len(nodes), time.Since(lost).Seconds())
		})
	}
}

// availableOnEveryConductor enrolls machines until each conductor has one. It returns their nodes' UUIDs, by machine.
func (y *yard) availableOnEveryConductor() (nodes []string) {
	x := &expedition{yard: y}
	for without := slices.Clone(y.all); len(without) > 0; {
		machine := len(nodes)
		fields := map[string]any{"driver": "ipmi", "deploy_interface": "direct", "automated_clean": false, "driver_info": y.farm.driverInfo(machine)}
		fields["properties"] = map[string]any{"root_device": map[string]any{"size": ">= 4"}} // or the agent first waits for the API
		id, _ := y.must(http.StatusCreated, "POST", "/v1/nodes", fields)["uuid"].(string)
		y.must(http.StatusCreated, "POST", "/v1/ports", map[string]any{"node_uuid": id, "address": y.farm.get(machine)["mac"]})
		nodes = append(nodes, id)
		owner := x.placed(id)
		without = slices.DeleteFunc(without, func(s *site) bool { return s == owner })
	}
	for _, move := range [][2]string{{"manage", "manageable"}, {"provide", "available"}} {
		for machine, id := range nodes {
			x.begin(&traveller{machine: machine, uuid: id}, map[string]any{"target": move[0]})
		}
		for _, id := range nodes {
			y.await(id, provision(move[1]))
		}
	}
	return nodes
}
