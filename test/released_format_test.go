// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/persistence/datadir"
)

// listing returns the size and the time of the last change of everything in a folder.
func listing(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	require.NoError(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil {
			all[path] = fmt.Sprint(info.Size(), info.ModTime())
		}
		return err
	}))
	return all
}

// markAsNewer gives a folder the format file of a later version.
func markAsNewer(t *testing.T, dir string) {
	t.Helper()
	text := fmt.Appendf(nil, `{"format":%d}`, datadir.NewestFormat+1)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "FORMAT"), fmt.Appendf(nil, "%s\n%s", text, datadir.SumText(text)), 0o600))
}

func TestEveryCommandLeavesANewerFolderAlone(t *testing.T) { // L1
	t.Parallel()
	data := releasedData(t, "0.3.0")
	key, backup := filepath.Join(data, "cluster.key"), filepath.Join(data, "ferrite.backup")
	peer, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	defer peer.Close()
	const reason = "has format 9, wanted at most 8: it was written by a newer ferrite"

	for _, dir := range []string{filepath.Join(data, "folder"), t.TempDir()} { // the second has nothing that this version knows
		markAsNewer(t, dir)
		before := listing(t, dir)
		refused(t, reason, "verify", dir)
		refused(t, reason, "compact", "--data-dir", dir)
		refused(t, reason, "cluster", "recover", "--data-dir", dir, "--name", "c1", "--yes")
		refused(t, reason, "restore", backup, "--data-dir", dir, "--cluster-key-file", key, "--name", "c1")
		member := prepared(t, 3).all[0]
		member.dir = dir
		member.set("--join", peer.Addr().String())
		member.launch()
		assert.NotZero(t, member.p.exit())
		assert.Contains(t, member.p.out.String(), reason)
		assert.Equal(t, before, listing(t, dir))
	}
	require.NoError(t, peer.SetDeadline(time.Now().Add(50*time.Millisecond)))
	_, err = peer.Accept()
	require.ErrorIs(t, err, os.ErrDeadlineExceeded, "the conductor has called a peer")
}

func TestCommandsThatWriteAFolderGiveItItsFormat(t *testing.T) { // L1
	t.Parallel()
	data := releasedData(t, "0.3.0")
	folder, member, restored := filepath.Join(data, "folder"), filepath.Join(data, "members", "c1"), filepath.Join(data, "restored")
	must(t, "is in order", "verify", folder)
	require.NoFileExists(t, filepath.Join(folder, "FORMAT"))
	must(t, "MB", "compact", "--data-dir", folder)
	must(t, "", "cluster", "recover", "--data-dir", member, "--name", "c1", "--yes")
	must(t, "", "restore", filepath.Join(data, "ferrite.backup"), "--data-dir", restored, "--cluster-key-file", filepath.Join(data, "cluster.key"), "--name", "c1")
	listed := storedThings(t)
	for _, dir := range []string{folder, member, restored} {
		assert.FileExists(t, filepath.Join(dir, "FORMAT"))
		assert.Empty(t, listed.lacks(storedIn(t, dir)), unlisted)
	}
}

// keepEverything are the settings with which no job or notification of the released data expires.
var keepEverything = []string{"--bulk-job-retention", "438000h", "--outbox-keep", "438000h", "--outbox-max-age", "438000h"}

// wholeWithoutStartTimes leaves out when the BMC of the guarded node was found gone, which each start notes anew.
func (s *site) wholeWithoutStartTimes() map[string]any {
	all := s.whole()
	for _, listed := range all["/v1/nodes/detail"].(map[string]any)["nodes"].([]any) {
		if n := listed.(map[string]any); n["name"] == "guarded" {
			delete(n, "updated_at")
			delete(n["driver_internal_info"].(map[string]any)["bmc_task"].(map[string]any), "state_since")
		}
	}
	return all
}

func TestReleasedFolderOpensWholeAndGetsItsFormat(t *testing.T) { // L1
	t.Parallel()
	s := openReleased(t, filepath.Join(releasedData(t, "0.3.0"), "folder"), keepEverything...)
	same(t, "0.3.0-folder.json", s.wholeWithoutStartTimes)
	if s.bin != "" {
		return // the release has only recorded its answers
	}
	s.ends()
	assert.FileExists(t, filepath.Join(s.dir, "FORMAT"))
	assert.Empty(t, storedThings(t).lacks(storedIn(t, s.dir)), unlisted)
}
