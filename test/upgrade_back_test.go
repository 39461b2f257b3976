// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testwait"
)

// latestRelease returns the binary of 0.3.0.
func latestRelease(t *testing.T) string {
	t.Helper()
	bin := os.Getenv("LATEST_BIN")
	if bin == "" {
		t.Skip("make upgrade builds the latest release and runs this")
	}
	return bin
}

// mustAs is must with another binary.
func mustAs(t *testing.T, bin, say string, args ...string) {
	t.Helper()
	out, err := exec.Command(bin, args...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), say)
}

// roster writes nodes through whichever version runs, and remembers what they must hold.
type roster struct {
	t      *testing.T
	round  int
	values map[string]any // extra.round by the node's name
}

// write creates nodes with a secret and a large value, changes one of the previous round, and deletes another.
func (l *roster) write(s *site) {
	l.t.Helper()
	l.round++
	value := fmt.Sprint(l.round)
	for i := range 6 {
		name := fmt.Sprintf("n%d-%d", l.round, i)
		drive, _ := driveOf(10*l.round + i)
		s.expect(http.StatusCreated, "POST", "/v1/nodes", map[string]any{
			"name": name, "driver": "fake-hardware", "extra": map[string]any{"round": value},
			"driver_info": map[string]any{"fake_password": name}, "instance_info": map[string]any{"configdrive": drive},
		})
		l.values[name] = value
	}
	if l.round > 1 {
		changed, deleted := fmt.Sprintf("n%d-0", l.round-1), fmt.Sprintf("n%d-1", l.round-1)
		code, doc := s.call("PATCH", "/v1/nodes/"+changed, []map[string]any{{"op": "replace", "path": "/extra/round", "value": value}})
		require.Equal(l.t, http.StatusOK, code, doc)
		s.expect(http.StatusNoContent, "DELETE", "/v1/nodes/"+deleted, nil)
		l.values[changed] = value
		delete(l.values, deleted)
	}
}

// check compares a conductor's nodes with what was written.
func (l *roster) check(s *site) {
	l.t.Helper()
	found := map[string]any{}
	for _, listed := range s.expect(http.StatusOK, "GET", "/v1/nodes?fields=name,extra", nil)["nodes"].([]any) {
		n := listed.(map[string]any)
		found[n["name"].(string)] = n["extra"].(map[string]any)["round"]
	}
	require.Equal(l.t, l.values, found)
}

// newRoster writes the first round, which switches the formats.
func newRoster(s *site) *roster {
	l := &roster{t: s.t, values: map[string]any{}}
	l.write(s)
	testwait.Until(s.t, "the switch of formats", func() bool {
		switched, left := formatsOf(s.expect(http.StatusOK, "GET", "/v1/x/cluster", nil))
		return switched && left == 0
	})
	return l
}

// changeVersion follows "Go back" in docs/OPERATIONS.md, in either direction: the binary verifies the stopped conductor's folder, and
// then runs on it. It finds all nodes there, and writes more.
func (l *roster) changeVersion(s *site, bin, key string, start func()) {
	l.t.Helper()
	if s.runs() {
		s.ends()
	}
	mustAs(l.t, bin, "all decrypted with the given key", "verify", s.dir, "--cluster-key-file", key)
	s.bin = bin
	start()
	l.check(s)
	l.write(s)
}

func TestWayBackOfALoneConductor(t *testing.T) { // L1
	latest := latestRelease(t)
	s := newSite(t)
	l, key := newRoster(s), filepath.Join(s.dir, "cluster.key")
	for _, compact := range []bool{false, true} {
		if compact { // the release gets a snapshot and a state that this version wrote anew
			must(t, "MB", "compact", "--api", s.api)
		}
		l.changeVersion(s, latest, key, s.start)
		l.changeVersion(s, binary, key, s.start)
	}
	s.ends()
	must(t, "is in order", "verify", s.dir)
}

func TestWayBackThroughABackup(t *testing.T) { // L1
	latest, key := latestRelease(t), newKey(t)
	s := newSite(t, "--cluster-key-file", key)
	l, backup := newRoster(s), filepath.Join(t.TempDir(), "ferrite.backup")
	must(t, "", "backup", backup, "--api", s.api)
	s.ends()

	mustAs(t, latest, "all decrypted with the given key", "verify", backup, "--cluster-key-file", key)
	s.dir = filepath.Join(t.TempDir(), "restored")
	mustAs(t, latest, "", "restore", backup, "--data-dir", s.dir, "--cluster-key-file", key, "--name", "c1")
	l.changeVersion(s, latest, key, s.start)
	require.NoFileExists(t, filepath.Join(s.dir, "FORMAT"))
	l.changeVersion(s, binary, key, s.start)
	require.FileExists(t, filepath.Join(s.dir, "FORMAT"))
	s.ends()
	must(t, "is in order", "verify", s.dir)
}

func TestWayBackOfOneMember(t *testing.T) { // L1
	latest := latestRelease(t)
	e := newEnsemble(t, 3)
	s := e.leader()
	l := newRoster(s)
	for _, bin := range []string{latest, binary} {
		l.changeVersion(s, bin, e.key, e.startAll)
		l.write(e.others(s)[0])
		for _, member := range e.all {
			l.check(member)
		}
	}
	for _, member := range e.all {
		member.ends()
		must(t, "is in order", "verify", member.dir)
	}
}
