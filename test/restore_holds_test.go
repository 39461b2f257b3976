// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// awaitHold waits until exactly these nodes have a value of the field restore_hold.
func (y loneYard) awaitHold(hold, names string) {
	y.t.Helper()
	testwait.Until(y.t, names+" to have restore_hold="+hold, func() bool {
		out := must(y.t, "", "node", "list", "--select", "restore_hold="+hold, "--fold", "--api", y.api)
		return strings.Count(out, "\n") == 2 && strings.HasSuffix(out, " "+names+"\n")
	})
}

// restoreAfter takes a backup, lets something happen, and starts from that backup.
func (y loneYard) restoreAfter(since func()) {
	file, key := filepath.Join(y.t.TempDir(), "backup"), filepath.Join(y.dir, "cluster.key")
	must(y.t, "", "backup", file, "--api", y.api)
	since()
	y.ends()
	y.dir, y.args = y.t.TempDir(), append(y.args, "--cluster-key-file", key)
	must(y.t, "then: ferrite node free\n", "restore", file, "--cluster-key-file", key, "--name", "c1", "--data-dir", y.dir)
	y.start()
}

// Since the backup, m0 and m1 were deployed, and m0 was switched off.
func TestARestoreOffersNoMachineInUse(t *testing.T) { // L6, G3
	slow.Test(t, "it deploys and cleans machines through a real conductor")
	t.Parallel()
	y := newLoneYard(t, 3)
	y.provideUncleaned("m0", "m1", "m2")
	y.patch("m2", "/automated_clean", true)
	y.restoreAfter(func() {
		must(t, "", "node", "provision", "active", "m0", "m1", "--wait", "--api", y.api)
		must(t, "", "node", "power", "off", "m0", "--wait", "--yes", "--api", y.api)
	})
	before := y.received(2)

	y.awaitHold("running", "m1")
	y.awaitHold("off", "m[0,2]")
	y.asks(http.StatusBadRequest, "m0", "active")
	require.Contains(t, fmt.Sprint(y.wants(http.StatusConflict, "DELETE", "/v1/nodes/m0/maintenance", nil)), "ferrite node free")
	must(t, "", "node", "provision", "manage", "m0", "--wait", "--api", y.api)
	must(t, "", "node", "provision", "adopt", "m0", "--wait", "--api", y.api)
	y.wants(http.StatusAccepted, "DELETE", "/v1/nodes/m0/maintenance", nil)

	out, code := command(t, "node", "free", "--yes", "--api", y.api)
	require.Equal(t, 2, code, out)
	out = must(t, "available: m2\n", "node", "free", "--clean", "--yes", "--wait", "--api", y.api)
	require.Contains(t, out, "m1 skipped: The node stays held, because its machine runs")
	y.await("m2", map[string]any{"provision_state": "available", "maintenance": false})
	y.await("m1", map[string]any{"provision_state": "available", "maintenance": true})
	require.NotEmpty(t, y.machines.ledger(2).Commands)
	require.Equal(t, before, y.received(2))
}

func TestJobsFreeManyRestoredNodes(t *testing.T) { // L6
	slow.Test(t, "it restores a real conductor")
	t.Parallel()
	y := newLoneYard(t, 1)
	for i := range 60 {
		y.wants(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": fmt.Sprintf("f%02d", i), "driver": "fake-hardware"})
	}
	for _, verb := range []string{"manage", "provide"} {
		must(t, "", "node", "provision", verb, "f[00-59]", "--wait", "--yes", "--api", y.api)
	}
	y.restoreAfter(func() {})

	y.awaitHold("off", "f[00-59]")
	must(t, "would be accepted: f[00-59]\n", "node", "free", "--clean", "--dry-run", "--api", y.api)
	out, code := command(t, "node", "free", "--select", "f* !typo", "--clean", "--yes", "--api", y.api)
	require.NotZero(t, code, out)
	out, code = command(t, "node", "free", "typo", "--clean", "--yes", "--api", y.api)
	require.NotZero(t, code, out)
	must(t, "would be erased", "node", "free", "--clean", "--dry-run", "--api", y.api)
	must(t, "freed: f00\n", "node", "free", "f00", "--no-clean", "--yes", "--api", y.api)
	must(t, "available: f[01-59]\n", "node", "free", "--clean", "--yes", "--wait", "--api", y.api)
	must(t, "maintenance", "job", "list", "--api", y.api)
	must(t, "There is no node to free", "node", "free", "--api", y.api)
}
