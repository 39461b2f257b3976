// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/cluster/clusterkey"
	"ferrite/httpapi"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// withKeyFile gives a conductor a file with these keys.
func withKeyFile(t *testing.T, cfg *Config, lines ...string) {
	cfg.KeyFile = keyFile(t, filepath.Join(t.TempDir(), "key"), lines...)
	keys, err := clusterkey.ReadAll(cfg.KeyFile)
	require.NoError(t, err)
	cfg.Key, cfg.Keys = keys[0], keys[1:]
}

// forbidReplacing keeps a conductor from writing its key file, even if it runs as root.
func forbidReplacing(t *testing.T, file string) {
	require.NoError(t, os.MkdirAll(filepath.Join(file+".new", "in the way"), 0o700))
}

func awaitKeys(t *testing.T, c *Conductor, what string, holds func(httpapi.KeyStatus) bool) (s httpapi.KeyStatus) {
	t.Helper()
	testwait.Until(t, what, func() bool {
		s = c.keys.KeyStatus(t.Context())
		return holds(s)
	})
	return s
}

func awaitRotated(t *testing.T, c *Conductor) httpapi.KeyStatus {
	t.Helper()
	return awaitKeys(t, c, "the end of the rotation", func(s httpapi.KeyStatus) bool {
		return s.Rotating == "" && s.Phase == "" && c.keys.RotatingFor() == 0
	})
}

// annsSession signs in, and returns a function that gives the status of a request with that session.
func annsSession(t *testing.T, at *Conductor) func(*Conductor) int {
	send := func(method, url string, sign func(*http.Request)) (int, []*http.Cookie) {
		q, err := http.NewRequestWithContext(t.Context(), method, url, nil)
		require.NoError(t, err)
		q.Close = true
		sign(q)
		r, err := http.DefaultClient.Do(q)
		require.NoError(t, err)
		require.NoError(t, r.Body.Close())
		return r.StatusCode, r.Cookies()
	}
	_, cookies := send("POST", at.APIURL()+"/v1/x/login", func(q *http.Request) { q.SetBasicAuth("ann", "secret") })
	require.Len(t, cookies, 1)

	return func(c *Conductor) int {
		status, _ := send("GET", c.APIURL()+"/v1/x/secrets", func(q *http.Request) { q.AddCookie(cookies[0]) })
		return status
	}
}

func TestALoneRotationWithAReadOnlyKeyFile(t *testing.T) { // L3
	old, fresh := clusterkey.New(), clusterkey.New()
	cfg := settings(t)
	withKeyFile(t, &cfg, old)
	forbidReplacing(t, cfg.KeyFile)
	c := start(t, cfg)

	require.ErrorContains(t, c.keys.RotateKey(t.Context(), "", ""), "a new key cannot be kept")
	require.Equal(t, fingerOf(t, old), keyStatus(t, c).Key)

	source := keyFile(t, filepath.Join(t.TempDir(), "new"), fresh)
	require.NoError(t, c.keys.RotateKey(t.Context(), source, ""))
	status := awaitRotated(t, c)
	require.Contains(t, status.Advice, "--cluster-key-file "+source)
	require.Equal(t, map[string]string{fingerOf(t, old): cfg.KeyFile, fingerOf(t, fresh): source}, status.Places)
}

func TestADroppedKeyAdmitsNoSessionAlthoughItStaysInTheFile(t *testing.T) { // L3
	old := clusterkey.New()
	cfg := settings(t)
	requirePasswords(t, &cfg)
	withKeyFile(t, &cfg, old, clusterkey.New())
	forbidReplacing(t, cfg.KeyFile)
	c := start(t, cfg)
	before := annsSession(t, c)
	require.Equal(t, 200, before(c))

	require.NoError(t, c.keys.RotateKey(t.Context(), "", ""))
	require.Contains(t, awaitRotated(t, c).Advice, "take out the one with "+fingerOf(t, old))
	after := annsSession(t, c)
	require.Equal(t, []int{401, 200}, []int{before(c), after(c)})

	require.NoError(t, c.Reload(c.cfg))
	require.Equal(t, []int{401, 200}, []int{before(c), after(c)}, "after a reload")

	stop(t, c)
	c = start(t, cfg)
	require.Equal(t, []int{401, 200}, []int{before(c), after(c)}, "after a restart")
}

func TestAClusterWaitsForEveryKeyFileAndEndsOldSessions(t *testing.T) { // L3
	slow.Test(t, "it waits for real conductors")
	old, fresh := clusterkey.New(), clusterkey.New()
	var users Config
	requirePasswords(t, &users)
	cs := several(t, 3, func(_ int, cfg *Config) {
		cfg.AuthStrategy, cfg.HtpasswdFile = users.AuthStrategy, users.HtpasswdFile
		withKeyFile(t, cfg, old, fresh)
	})
	agree(t, cs...)
	before := annsSession(t, cs[0])

	// Two files lose the new key again, and only one of them can be written.
	writable := keyFile(t, cs[1].cfg.KeyFile, old)
	readOnly := keyFile(t, cs[2].cfg.KeyFile, old)
	forbidReplacing(t, readOnly)
	testwait.Until(t, "the rotation to begin", func() bool { return cs[0].keys.RotateKey(t.Context(), "", "") == nil })
	stalled := awaitKeys(t, cs[2], "the stall", func(s httpapi.KeyStatus) bool {
		return strings.Contains(s.Problem, readOnly+" lacks the key with fingerprint "+fingerOf(t, fresh))
	})
	require.Equal(t, "keeping", stalled.Phase)
	require.Positive(t, cs[2].keys.RotatingFor())

	keyFile(t, readOnly, old, fresh)
	sealed := awaitKeys(t, cs[1], "the new encryption", func(s httpapi.KeyStatus) bool {
		return s.Old != "" && cs[1].keys.RotatingFor() == 0
	})
	require.Equal(t, writable, sealed.Places[fingerOf(t, fresh)])
	after := annsSession(t, cs[1])
	for _, c := range cs {
		require.Equal(t, []int{200, 200}, []int{before(c), after(c)}, c.cfg.Name)
	}

	testwait.Until(t, "the drop to begin", func() bool { return cs[1].keys.DropKey(t.Context()) == nil })
	for _, c := range cs {
		awaitRotated(t, c)
		require.NoError(t, c.Reload(c.cfg))
		require.Equal(t, []int{401, 200}, []int{before(c), after(c)}, c.cfg.Name)
	}
}
