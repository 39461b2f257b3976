// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// releaseBinary returns the binary of a release, from the folder that "make upgrade" has unpacked the packages into.
func releaseBinary(t *testing.T, release string) string {
	t.Helper()
	dir := os.Getenv("RELEASES")
	if dir == "" {
		t.Skip("make upgrade builds the releases and runs this")
	}
	return filepath.Join(dir, release, "usr/bin/ferrite")
}

// restartAs stops a conductor, and starts the cluster's stopped ones with it on another binary; "" = the one under test.
func (e *ensemble) restartAs(s *site, bin string) {
	e.t.Helper()
	s.ends()
	s.bin = bin
	e.startAll()
}

// crashAndStartAs kills all conductors, and only then starts them with another binary.
func (e *ensemble) crashAndStartAs(bin string) {
	e.t.Helper()
	for _, s := range e.all {
		s.p.kill()
		s.bin = bin
	}
	e.startAll()
}

// runningOn starts three conductors of a release.
func runningOn(t *testing.T, release string) *ensemble {
	t.Helper()
	bin := releaseBinary(t, release)
	e := prepared(t, 3)
	for _, s := range e.all {
		s.bin = bin
	}
	e.startAll()
	return e
}

// refusesToStart launches a stopped conductor with a binary, which must give a reason and end.
func (s *site) refusesToStart(bin, reason string) {
	s.t.Helper()
	s.bin = bin
	s.launch()
	require.NotZero(s.t, s.p.exit())
	require.Contains(s.t, s.p.out.String(), reason)
}

// dataIn is the listing of a folder without its lock, which every start writes.
func dataIn(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := listing(t, dir)
	delete(all, filepath.Join(dir, "LOCK"))
	return all
}

func TestUpgradeByAFullStop(t *testing.T) { // L1
	for _, release := range []string{"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0"} {
		t.Run(release, func(t *testing.T) {
			e := runningOn(t, release)
			finish := upgradeLoad(t, e)
			e.await("machine0", power("power on"))
			for _, s := range e.all {
				s.ends()
				s.bin = ""
			}
			e.startAll()
			finish()
			testwait.Until(t, "the countdown", func() bool { return clusterVersion(e.all[0])["rises_at"] != nil })
			must(t, "The cluster version is now 9", "cluster", "raise-version", "--yes", "--api", e.all[1].api)
		})
	}
}

func TestUpgradeBesideAnOutdatedReleaseIsRefused(t *testing.T) { // L1
	for _, release := range []string{"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0"} {
		t.Run(release, func(t *testing.T) {
			e := runningOn(t, release)
			c1, c3, old := e.all[0], e.all[2], e.all[0].bin
			e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "n", "driver": "fake-hardware"})
			c1.ends()
			before := dataIn(t, c1.dir)
			c1.refusesToStart("", "a release before 0.10.0 runs on c2 and c3")
			require.Contains(t, c1.p.out.String(), "upgrade all conductors to 0.10.0 first")
			require.Equal(t, before, dataIn(t, c1.dir))
			c1.bin = old
			e.startAll()

			// A host that was forgotten in the full stop is kept out, and keeps nobody from starting.
			for _, s := range e.all {
				s.p.kill()
			}
			c3.launch()
			upgraded := e.all[:2]
			for _, s := range upgraded {
				s.bin = ""
				s.launch()
			}
			testwait.Until(t, "a warning from a cluster that works", func() bool {
				code, _, _, err := e.do(c1, "PUT", "/v1/nodes/n/maintenance", map[string]any{}, nil)
				if err != nil || code != http.StatusAccepted {
					return false
				}
				return strings.Contains(must(t, "", "cluster", "members", "--api", c1.api), "runs a release before 0.10.0, and is kept out")
			})
			testwait.Until(t, "c3 to log the reason", func() bool { return strings.Contains(c3.p.out.String(), "c3 runs a release before 0.10.0") })
			c3.p.kill()
			c3.bin = ""
			e.startAll()
			require.Equal(t, true, c3.node("n")["maintenance"])
		})
	}
}
