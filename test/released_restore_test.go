// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
)

// The restore of a release's backup names the work that is open and continues none of it, and a machine's first reading switches nothing.
func TestReleasedBackupsStartNothing(t *testing.T) { // L6
	t.Parallel()
	for release, open := range map[string]map[string]string{
		"0.1.0": {},
		"0.2.0": {"deploy-waits": "deploy failed", "clean-holds": "clean hold"},
		"0.3.0": {"deploy-waits": "deploy failed", "clean-holds": "clean hold"},
		"0.4.0": {"deploy-waits": "deploy failed", "clean-holds": "clean hold"},
		"0.5.0": {"deploy-waits": "deploy failed", "clean-holds": "clean hold"},
		"0.6.0": {"deploy-waits": "deploy failed", "clean-holds": "clean hold"},
		"0.7.0": {"deploy-waits": "deploy failed", "clean-holds": "clean hold"},
	} {
		t.Run(release, func(t *testing.T) {
			dir := releasedData(t, release)
			to, key := filepath.Join(t.TempDir(), "restored"), filepath.Join(dir, "cluster.key")
			listed := must(t, "switches nothing", "restore", filepath.Join(dir, "ferrite.backup"), "--data-dir", to, "--cluster-key-file", key, "--name", "c1")
			s := &site{t: t, dir: to, args: []string{"--cluster-key-file", key, "--sync-power-state-interval", "0"}}
			s.api, s.nats = fmt.Sprintf("http://127.0.0.1:%d", freePort(t, "tcp")), fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
			s.start()
			for id, state := range open {
				n := s.node(id)
				assert.Contains(t, listed, n["name"])
				assert.Contains(t, n["last_error"], "restored from a backup", id)
				assert.Equal(t, state, n["provision_state"])
			}
			var id, recorded string // of a node that the power sync reads
			for _, n := range s.expect(http.StatusOK, "GET", "/v1/nodes/detail", nil)["nodes"].([]any) {
				n := n.(map[string]any)
				assert.Nil(t, n["target_power_state"], n["name"])
				assert.NotRegexp(t, "ing$|wait", n["provision_state"], n["name"])
				if n["driver"] == "ipmi" && n["power_state"] != nil && n["maintenance"] == false && n["provision_state"] != "enroll" {
					id, recorded = n["uuid"].(string), n["power_state"].(string)
				}
			}

			require.NotEmpty(t, id)
			fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 })
			fleet.BMC(0).SetPower(recorded == "power off")
			info := map[string]any{"ipmi_address": fleet.Addr(0).Addr().String(), "ipmi_port": fleet.Addr(0).Port(), "ipmi_username": "admin", "ipmi_password": "password"}
			code, doc := s.call("PATCH", "/v1/nodes/"+id, []map[string]any{{"op": "replace", "path": "/driver_info", "value": info}})
			require.Equal(t, http.StatusOK, code, doc)
			s.p.kill()
			s.args[len(s.args)-1] = "1s"
			s.start()
			s.await(id, power(map[string]string{"power on": "power off", "power off": "power on"}[recorded]))
			assert.Empty(t, fleet.BMC(0).Commands())
		})
	}
}
