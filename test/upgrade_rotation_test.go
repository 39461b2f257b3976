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

	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
)

// hangRotation begins a rotation beside a node that waits for its installer, which 0.5.0 cannot encrypt anew.
func hangRotation(t *testing.T, s *site, folder string) {
	fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 })
	s.manageRedfish("waits", simtest.Redfish(t, fleet, "").DriverInfo(0), fleet.MAC(0))
	s.beginInstaller("waits", folder, "%post\ncurl __FERRITE_DONE_URL__\n%end\n")

	s.expect(http.StatusAccepted, "POST", "/v1/x/secrets/rotate", nil)
	testwait.Until(t, "the rotation to hang", func() bool {
		return strings.Contains(fmt.Sprint(s.awaitKeys("problem", true)), "invalid character")
	})
	s.expect(http.StatusCreated, "POST", "/v1/nodes", map[string]any{
		"driver": "fake-hardware", "driver_info": map[string]any{"ipmi_password": "of the new key"},
	})
	s.requireStallReported("invalid character")
}

func TestUpgradeEndsTheHungRotationOfALoneConductor(t *testing.T) { // L3
	folder := bootFolder(t)
	s := &site{t: t, dir: t.TempDir(), bin: releaseBinary(t, "0.5.0"), args: installerFlags(t, folder)}
	s.api = fmt.Sprint("http://127.0.0.1:", freePort(t, "tcp"))
	s.nats = fmt.Sprint("127.0.0.1:", freePort(t, "tcp"))
	s.start()
	hangRotation(t, s, folder)

	key := filepath.Join(s.dir, "cluster.key")
	oldKey := fmt.Sprint(key, ".old-", s.awaitKeys("rotating", true)["rotating"])
	meanwhile := filepath.Join(t.TempDir(), "backup")
	must(t, "keep your own copy", "backup", meanwhile, "--api", s.api)
	refused(t, "the cluster key does not fit", "verify", meanwhile, "--cluster-key-file", key)

	s.ends()
	s.bin = ""
	s.start()
	s.awaitKeys("rotating", false)
	s.backupWithKey(key)
	must(t, "restored 2 nodes", "restore", meanwhile, "--data-dir", t.TempDir(),
		"--cluster-key-file", key, "--cluster-key-file", oldKey)
	require.Equal(t, "wait call-back", s.node("waits")["provision_state"])
}

func TestUpgradeEndsTheHungRotationOfACluster(t *testing.T) { // L3
	release, folder := releaseBinary(t, "0.5.0"), bootFolder(t)
	e := prepared(t, 3)
	fresh := newKey(t)
	for _, s := range e.all {
		s.bin = release
		s.args = append(s.args, installerFlags(t, folder)...)
		s.useOwnKeyFile(e.key, fresh)
	}
	e.startAll()
	first := e.all[0]
	hangRotation(t, first, folder)

	e.crashAndStartAs("")
	first.awaitKeys("old_key", true)
	must(t, "is the only one in use", "secrets", "drop", "--api", first.api)
	first.backupWithKey(fresh)
	e.await("waits", map[string]any{"provision_state": "wait call-back"})
}
