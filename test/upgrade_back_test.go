// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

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

// newRoster writes the first round.
func newRoster(s *site) *roster {
	l := &roster{t: s.t, values: map[string]any{}}
	l.write(s)
	return l
}

// changeVersion follows "Go back" in docs/guides/UPGRADE.md, in either direction: the binary checks the stopped conductor's settings and
// folder, and then runs on it. It finds all nodes there, and writes more.
func (l *roster) changeVersion(s *site, bin, key string, start func()) {
	l.t.Helper()
	if s.runs() {
		s.ends()
	}
	mustAs(l.t, bin, "", slices.Concat([]string{"config", "check", "--data-dir", s.dir}, s.args)...)
	mustAs(l.t, bin, "all decrypted with the given key", "verify", s.dir, "--cluster-key-file", key)
	s.bin = bin
	start()
	l.check(s)
	l.write(s)
}

// upgradedSite returns a lone conductor of this version whose folder the latest release has begun, and that release.
func upgradedSite(t *testing.T, args ...string) (s *site, release string) {
	t.Helper()
	release = releaseBinary(t, latest)
	s = &site{t: t, dir: t.TempDir(), bin: release, args: args}
	s.api, s.nats = fmt.Sprintf("http://127.0.0.1:%d", freePort(t, "tcp")), fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
	s.start()
	s.ends()
	s.bin = ""
	s.start()
	return s, release
}

func TestWayBackOfALoneConductor(t *testing.T) { // L1
	s, release := upgradedSite(t)
	l, key := newRoster(s), filepath.Join(s.dir, "cluster.key")
	for _, compact := range []bool{false, true} {
		if compact { // the release gets a snapshot and a state that this version wrote anew
			must(t, "MB", "compact", "--api", s.api)
		}
		l.changeVersion(s, release, key, s.start)
		l.changeVersion(s, binary, key, s.start)
	}
	s.ends()
	must(t, "is in order", "verify", s.dir)
}

func TestWayBackThroughABackup(t *testing.T) { // L1
	key := newKey(t)
	s, release := upgradedSite(t, "--cluster-key-file", key)
	l, backup := newRoster(s), filepath.Join(t.TempDir(), "ferrite.backup")
	must(t, "The cluster version is now 9", "cluster", "raise-version", "--yes", "--api", s.api)
	must(t, "", "node", "power", "off", "n1-2", "--wait", "--api", s.api) // its idempotency key is a new kind of record
	must(t, "", "backup", backup, "--api", s.api)
	s.ends()

	mustAs(t, release, "all decrypted with the given key", "verify", backup, "--cluster-key-file", key)
	s.dir = filepath.Join(t.TempDir(), "restored")
	mustAs(t, release, "", "restore", backup, "--data-dir", s.dir, "--cluster-key-file", key, "--name", "c1")
	l.changeVersion(s, release, key, s.start)
	mustAs(t, release, "re-encrypted", "secrets", "rotate", "--api", s.api)

	l.changeVersion(s, binary, key, s.start)
	s.ends()
	must(t, "is in order", "verify", s.dir)
}

func TestWayBackOfOneMember(t *testing.T) { // L1
	e := runningOn(t, latest)
	release := e.all[0].bin
	e.crashAndStartAs("")
	s := e.leader()
	l := newRoster(s)
	for _, bin := range []string{release, binary} {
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

// Each version carries on the deployments that the other has begun, the first ones in a mixed cluster.
func TestWayBackInTheMiddleOfDeployments(t *testing.T) { // L1
	release := releaseBinary(t, latest)
	x := inspectedOn(t, release)
	x.restartAs(x.all[0], "")
	x.crashWhileDeploying("active", "")
	x.crashWhileDeploying("rebuild", release)
	x.crashWhileDeploying("rebuild", "")
}
