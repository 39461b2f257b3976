// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence/archive"
)

// A cluster starts from data that is older than its machines, which serve tenants by now. The power sync enforces records, as by default.
func TestOldDataHarmsNoMachineInUse(t *testing.T) { // L6
	slow.Costly(t)
	for how, revive := range map[string]func(*testing.T, Config, []byte) string{
		"restored from a backup": func(t *testing.T, cfg Config, backup []byte) string {
			dir := t.TempDir()
			out, err := RestoreWith(bytes.NewReader(backup), archive.RestoreConfig{Dir: dir, Name: cfg.Name, Keys: [][]byte{cfg.Key}, Logger: cfg.Logger})
			require.NoError(t, err)
			assert.Equal(t, []archive.OpenNode{{Name: "m0", Was: "wait call-back", Is: "deploy failed"}}, out.Open)
			return dir
		},
		"recovered from one conductor's log": func(t *testing.T, cfg Config, _ []byte) string {
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, os.DirFS(cfg.DataDir)))
			require.NoError(t, archive.Recover(dir, cfg.Name, cfg.Logger))
			return dir
		},
	} {
		t.Run(how, func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				r := flowRig{t: t, bmcs: simulated(t, 3)} // no agent ever comes
				r.url, r.sum = image(t)
				cfg := settings(t)
				cfg.Key = bytes.Repeat([]byte{7}, 32)
				cfg.IPMI.MinCommandInterval, cfg.Policy.AutomatedClean = 10*time.Millisecond, false
				cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk = "127.0.0.1:0", r.url, r.url
				r.c = start(t, cfg)
				r.move(r.available(0, "direct"), "active", "", "wait call-back")
				r.available(1, "direct")
				installable(t, r.c, r.bmcs, 2)
				var backup bytes.Buffer
				_, err := r.c.store.Backup(&backup)
				require.NoError(t, err)
				stop(t, r.c)

				var sent [3]int
				for i := range sent {
					testwait.Until(t, "the BMC to receive Close Session", func() bool { return r.bmcs.BMC(i).Sessions() == 0 })
					r.bmcs.BMC(i).SetPower(true)
					sent[i] = len(r.bmcs.BMC(i).Commands())
				}
				cfg.DataDir = revive(t, cfg, backup.Bytes())
				cfg.SyncInterval, cfg.Policy.DeployWait, cfg.Policy.BootRetry = 200*time.Millisecond, time.Millisecond, time.Millisecond
				require.True(t, cfg.Policy.ForcePower)
				r.c = start(t, cfg)
				for i, name := range []string{"m0", "m1", "m2"} {
					testwait.Until(r.t, name+" to be found running", func() bool { return field(r.want(200, "GET", "nodes/"+name, ""), "power_state") == "power on" })
					read := r.bmcs.BMC(i).Polls()
					testwait.Until(r.t, "two more readings", func() bool { return name == "m1" || r.bmcs.BMC(i).Polls() >= read+2 })
				}

				r.settles("m0", "deploy failed", how, "not continued")
				r.want(200, "GET", "nodes/m0/history/detail", "", how)
				r.settles("m1", "available", `"maintenance":true`, "found running")
				r.want(400, "PUT", "nodes/m1/states/provision", `{"target":"active"}`, "maintenance")
				r.settles("m2", "manageable", `"maintenance":false`)
				for i := range sent {
					assert.Empty(t, r.bmcs.BMC(i).Commands()[sent[i]:], "machine %d", i)
				}
			})
		})
	}
}
