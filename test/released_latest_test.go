// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/persistence"
)

// openInPlace starts a conductor on a folder of a recent release as an upgrade does. With its file last-run, the unpacked folder would be a copy.
func openInPlace(t *testing.T, folder string, more ...string) *site {
	t.Helper()
	require.NoError(t, os.Remove(filepath.Join(folder, "last-run")))
	return openReleased(t, folder, slices.Concat(more, keepEverything, []string{"--baseline-read-interval", "0"})...)
}

// recentReleases are those whose data has the file last-run, API tokens and problems.
var recentReleases = []string{"0.4.0", "0.5.0", "0.6.0", "0.7.0"}

func forRecentReleases(t *testing.T, test func(t *testing.T, release string)) {
	t.Parallel()
	for _, release := range recentReleases {
		t.Run(release, func(t *testing.T) { test(t, release) })
	}
}

func TestFolderOfARecentReleaseOpensWholeAndRises(t *testing.T) { // L1
	forRecentReleases(t, opensWholeAndRises)
}

func opensWholeAndRises(t *testing.T, release string) {
	folder := filepath.Join(releasedData(t, release), "folder")
	must(t, "is in order", "verify", folder)
	s := openInPlace(t, folder)
	same(t, release+"-folder.json", s.wholeWithoutStartTimes)
	if s.bin != "" {
		return // the release has only recorded its answers
	}
	testwait.Until(t, "the countdown", func() bool { return clusterVersion(s)["rises_at"] != nil })
	assert.Regexp(t, `The cluster version is 8, and rises to 9 at \S+ \S+ UTC; until it rises, you can go back to 0.10.0`,
		must(t, "", "cluster", "members", "--api", s.api))
	assert.Contains(t, folderFormat(t, folder), `{"format":7}`)
	key, backups := filepath.Join(folder, "cluster.key"), t.TempDir()
	restore := func(name string) (dir string) {
		dir = filepath.Join(backups, name)
		must(t, "", "backup", dir+".backup", "--api", s.api)
		must(t, "", "restore", dir+".backup", "--data-dir", dir, "--cluster-key-file", key, "--name", "c1")
		return dir
	}
	assert.NotContains(t, storedIn(t, restore("before")), recordThing(persistence.KindSetting, "version-rises"))

	must(t, "The cluster version is now 9", "cluster", "raise-version", "--yes", "--api", s.api)
	s.p.kill()
	assert.Contains(t, folderFormat(t, folder), `{"format":8}`)
	require.NoError(t, os.Remove(filepath.Join(folder, "FORMAT")))
	s.start()
	assert.Contains(t, folderFormat(t, folder), `{"format":8}`, "a lost file is written anew")
	restored := restore("after")
	assert.Contains(t, folderFormat(t, restored), `{"format":8}`)
	assert.EqualValues(t, 9, clusterVersion(openReleased(t, restored, "--cluster-key-file", key))["current"])
	must(t, "The cluster version is 9, the newest", "cluster", "raise-version", "--api", s.api)
	same(t, release+"-folder.json", s.wholeWithoutStartTimes)
	s.expect(http.StatusAccepted, "PUT", "/v1/nodes/guarded/maintenance", map[string]any{"reason": "a write"}) // it gets the typed form
	restore("typed")
	guarded := typedNodesIn(t, filepath.Join(backups, "typed.backup"), key)["guarded"]
	assert.NotEmpty(t, guarded.Guarded(), "S17: a backup keeps the guard")
	s.ends()
	must(t, "is in order", "verify", folder)
	assert.Empty(t, storedThings(t).lacks(storedIn(t, folder)), unlisted)
}

func clusterVersion(s *site) map[string]any {
	version, _ := s.expect(http.StatusOK, "GET", "/v1/x/cluster", nil)["cluster_version"].(map[string]any)
	return version
}

func folderFormat(t *testing.T, dir string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "FORMAT"))
	require.NoError(t, err)
	return string(text)
}

func TestAccessAndProtectionsOfARecentReleaseHold(t *testing.T) { // L1
	forRecentReleases(t, accessAndProtectionsHold)
}

func accessAndProtectionsHold(t *testing.T, release string) {
	data := releasedData(t, release)
	text, err := os.ReadFile(filepath.Join(data, "notes.json"))
	require.NoError(t, err)
	var notes struct{ Tokens map[string]string }
	require.NoError(t, json.Unmarshal(text, &notes))
	users := filepath.Join(data, "users")
	require.NoError(t, os.WriteFile(users, []byte("admin:"+unusedHash+"\nbob:"+unusedHash+"\n"), 0o600))

	s := openInPlace(t, filepath.Join(data, "site"), "--cluster-key-file", filepath.Join(data, "site.key"),
		"--auth-strategy", "http_basic", "--htpasswd-file", users, "--max-teardowns-per-hour", "2")
	e := &ensemble{t: t, http: http.DefaultClient}
	get := func(token, path string) (int, map[string]any) {
		code, doc, _, err := e.do(s, "GET", path, nil, map[string]string{"Authorization": "Bearer " + notes.Tokens[token]})
		require.NoError(t, err)
		return code, doc
	}
	for token, want := range map[string]int{"ci": 200, "later": 200, "tenant": 200, "bobs": 401, "revoked": 401} {
		code, doc := get(token, "/v1/nodes")
		assert.Equal(t, want, code, "%s: %v", token, doc)
	}
	_, problems := get("ci", "/v1/x/problems")
	assert.Len(t, problems["causes"], 3, problems)
	_, teardowns := get("ci", "/v1/x/teardown-limit")
	assert.Equal(t, true, teardowns["tripped"], teardowns)
	_, doubt := get("ci", "/v1/x/doubt")
	assert.Equal(t, true, doubt["open"], doubt)
}

// The folder "rack" has what 0.5.0 brought: identities of machines, recorded disks, and the records of persons.
func TestReleasedMachinesAndPersonsAreRemembered(t *testing.T) { // L1, A9, A10
	t.Parallel()
	data := releasedData(t, "0.5.0")
	text, err := os.ReadFile(filepath.Join(data, "notes.json"))
	require.NoError(t, err)
	var notes struct{ People map[string][]string } // a session and a token of each
	require.NoError(t, json.Unmarshal(text, &notes))
	users, rules := filepath.Join(data, "users"), filepath.Join(data, "rules.yaml")
	require.NoError(t, os.WriteFile(users, []byte("admin:"+unusedHash+"\n"), 0o600))
	require.NoError(t, os.WriteFile(rules, []byte("roles: [{group: ops, role: operator}, {group: staff, role: reader}]"), 0o600))

	s := openInPlace(t, filepath.Join(data, "rack"), "--cluster-key-file", filepath.Join(data, "rack.key"),
		"--config", filepath.Join(data, "etc", "ironic.conf"), "--accept-ironic-options", "--prefer-real-interfaces=false",
		"--auth-strategy", "http_basic", "--htpasswd-file", users,
		"--oidc-issuer", "http://127.0.0.1:20065", "--oidc-client-id", "ferrite", "--oidc-roles-file", rules,
		"--oidc-session-lifetime", "438000h", "--oidc-token-grace", "438000h")
	e := &ensemble{t: t, http: http.DefaultClient}
	get := func(credential, path string) map[string]any {
		_, doc, _, err := e.do(s, "GET", path, nil, map[string]string{"Authorization": "Bearer " + credential})
		require.NoError(t, err)
		return doc
	}

	assert.Contains(t, fmt.Sprint(get(notes.People["stays"][0], "/v1/x/me")), "The session has ended") // A12: at cluster version 8
	assert.Equal(t, "operator", get(notes.People["stays"][1], "/v1/x/me")["role"])
	assert.Equal(t, "reader", get(notes.People["demoted"][1], "/v1/x/me")["role"])
	assert.Contains(t, fmt.Sprint(get(notes.People["blocked"][1], "/v1/nodes")), "An admin blocked the user")
	same(t, "0.5.0-rack.json", func() map[string]any {
		return whole(t, func(path string) map[string]any { return get(notes.People["stays"][1], path) })
	}, " /v1/nodes/detail nodes 4 power_state: was power off, is <nil>") // 0.5.0 has stopped that node, but hid it from Nova (I7)
}

// The folder "shop" has what 0.6.0 brought: the disks of machines, holds, and the cursor of RabbitMQ.
func TestReleasedDisksAndHoldsAreRemembered(t *testing.T) { // L1
	t.Parallel()
	data := releasedData(t, "0.6.0")
	file := filepath.Join(data, "shop-etc", "ironic.conf")
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, absentRabbit, freePort(t, "tcp")), 0o600))

	s := openInPlace(t, filepath.Join(data, "shop"), "--cluster-key-file", filepath.Join(data, "shop.key"),
		"--config", file, "--accept-ironic-options", "--prefer-real-interfaces=false", "--auth-strategy", "noauth", "--notification-level", "info")
	same(t, "0.6.0-shop.json", func() map[string]any {
		all := s.whole()
		for _, target := range []string{"rebuild", "deleted"} {
			job := map[string]any{"selector": "*", "verb": "provision", "target": target}
			all["plan "+target] = s.expect(http.StatusOK, "POST", "/v1/x/plan", job)["groups"]
		}
		for _, listed := range s.expect(http.StatusOK, "GET", "/v1/x/problems", nil)["causes"].([]any) {
			problem := listed.(map[string]any)
			all[fmt.Sprint("problem ", problem["cause"])] = problem["hosts"]
		}
		return all
	})
	assert.Positive(t, s.metric("conductor_rabbitmq_backlog"), "the creation of two nodes has yet to be sent")
}

// absentRabbit is an ironic.conf that sends notifications to a port at which nothing listens.
const absentRabbit = "[oslo_messaging_notifications]\ndriver = messagingv2\ntransport_url = rabbit://a:b@127.0.0.1:%d/\n"

// unusedHash has the form of a password's bcrypt hash. No test signs in with it.
const unusedHash = "$2y$05$abcdefghijklmnopqrstuuAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
