// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state_test

import (
	"encoding/base64"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/fact"
	"ferrite/persistence/storetest"
)

func keyFile(t *testing.T, key []byte) string {
	file := filepath.Join(t.TempDir(), "key")
	require.NoError(t, os.WriteFile(file, []byte(base64.StdEncoding.EncodeToString(key)), 0o600))
	return file
}

// rotateAndBackUp has a conductor of a release do both with a folder.
func rotateAndBackUp(t *testing.T, release, dir string) []byte {
	address, err := launch.Address("127.0.0.1")
	require.NoError(t, err)
	api := "http://" + address
	serve := launch.Command(release, "serve", "--name", "c1", "--data-dir", dir, "--api-listen", address,
		"--nats-listen", "127.0.0.1:0", "--cluster-key-file", keyFile(t, storetest.GoldenKey))
	p := launchtest.Start(t, "the release", serve, 8<<10)
	testwait.Until(t, "the conductor", func() bool { return launchtest.Get(http.DefaultClient, api+"/readyz", nil) == nil })

	file, newKey := filepath.Join(t.TempDir(), "backup"), keyFile(t, storetest.OtherKey)
	for _, args := range [][]string{
		{"secrets", "rotate", "--api", api, "--new-key-file", newKey},
		{"backup", file, "--api", api},
		{"verify", file, "--cluster-key-file", newKey},
	} {
		out, err := launch.Command(release, args...).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	p.Signal(syscall.SIGTERM)
	testwait.Until(t, "its end", func() bool { return !p.Runs() })

	backup, err := os.ReadFile(file)
	require.NoError(t, err)
	return backup
}

func TestWayBackKeepsEveryKindThroughRotationAndBackup(t *testing.T) { // L1, L3
	releases := os.Getenv("RELEASES")
	if releases == "" {
		t.Skip("make upgrade builds the releases and runs this")
	}
	dir := t.TempDir()
	s, want := fillFolder(t, dir, clusterversion.Floor)
	require.NoError(t, s.Close())

	backup := rotateAndBackUp(t, filepath.Join(releases, clusterversion.PreviousRelease, "usr/bin/ferrite"), dir)
	for _, row := range []fact.Row{fact.Doubt, fact.Agreed, fact.Countdown, fact.RabbitSenders, fact.Outages} {
		key := row.Key()
		delete(want, key) // a conductor updates these when it starts
		key.ID += sampleID
		delete(want, key)
	}
	want.verifyAndRestore(t, dir, backup)
}
