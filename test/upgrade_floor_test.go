// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// A cluster has come from 0.7.0 to 0.10.0, and keep_old_formats holds it at version 7. Its first upgraded conductor takes it to version 8,
// although 0.10.0 leads. The way back to 0.10.0 stays open.
func TestUpgradeOneByOneFromVersion7(t *testing.T) { // L1
	release := releaseBinary(t, latest)
	e := releasedMembers(t, "0.7.0")
	allHave := func(version float64) {
		t.Helper()
		for _, s := range e.all {
			testwait.Until(t, "the cluster version", func() bool { return clusterVersion(s)["current"] == version })
		}
	}
	const keep = "--keep-old-formats"
	for _, s := range e.all {
		s.bin, s.args = release, append(s.args, keep)
	}
	e.startAll()
	allHave(7)

	finish := upgradeLoad(t, e)
	first := e.others(e.leader())[0]
	e.restartAs(first, "")
	allHave(8)
	e.restartAs(first, release)

	for _, s := range e.all {
		s.args = slices.DeleteFunc(s.args, func(arg string) bool { return arg == keep })
		e.restartAs(s, "")
	}
	must(t, "you can go back to 0.10.0", "cluster", "members", "--api", first.api)
	must(t, "The cluster version is now 9", "cluster", "raise-version", "--yes", "--api", first.api)
	finish()
}

// The command line of the previous release reads, changes, backs up and restores a cluster of the newest version that has a node in the typed form.
func TestUpgradeKeepsTheCommandsOfThePreviousRelease(t *testing.T) { // L1
	bin := releaseBinary(t, latest)
	s := openInPlace(t, filepath.Join(releasedData(t, "0.7.0"), "folder"))
	must(t, "The cluster version is now 9", "cluster", "raise-version", "--yes", "--api", s.api)
	s.expect(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "n", "driver": "fake-hardware"})
	must(t, "", "node", "power", "off", "n", "--wait", "--api", s.api) // its idempotency key is a new kind of record

	mustAs(t, bin, "guarded", "node", "list", "--api", s.api)
	mustAs(t, bin, "c1", "cluster", "members", "--api", s.api)
	mustAs(t, bin, "", "node", "maintenance", "on", "n", "--reason", latest, "--api", s.api)
	require.Equal(t, latest, s.node("n")["maintenance_reason"])

	backup := filepath.Join(t.TempDir(), "ferrite.backup")
	mustAs(t, bin, "", "backup", backup, "--api", s.api)
	must(t, "is in order", "verify", backup)

	restored := filepath.Join(t.TempDir(), "restored")
	mustAs(t, bin, "", "restore", backup, "--data-dir", restored, "--cluster-key-file", filepath.Join(s.dir, "cluster.key"), "--name", "c1")
	mustAs(t, bin, "is in order", "verify", restored)
}
