// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

func TestSIGHUPTakesThePolicy(t *testing.T) { // A1
	t.Parallel()
	const admin, taken, kept = "admin@system", `"msg":"reloaded"`, "the old configuration stays in force"
	dir := t.TempDir()
	write := func(name, text string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	write("ironic.conf", "[DEFAULT]\ndebug = false\n")
	require.NoError(t, os.Symlink("rules", filepath.Join(dir, "policy.yaml")))

	s := siteWithUsers(t, "--config", filepath.Join(dir, "ironic.conf"))
	assert.Contains(t, s.p.String(), "policy.yaml is a link that leads nowhere")
	reload := func(logged string, status int) {
		t.Helper()
		before := strings.Count(s.p.String(), logged)
		s.p.signal(syscall.SIGHUP)
		testwait.Until(t, logged, func() bool { return strings.Count(s.p.String(), logged) > before })
		s.expect(status, admin, "POST", "/v1/chassis", "{}")
	}
	reload(taken, 201)

	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.api+"/v1/x/watch", nil)
	require.NoError(t, err)
	request.Header.Set("X-Auth-Token", s.keystone.Token(admin))
	watch, err := (&http.Client{Timeout: time.Minute}).Do(request)
	require.NoError(t, err)
	defer watch.Body.Close()

	write("rules", `"baremetal:chassis:create": "!"`)
	reload(taken, 403)
	watched, _ := io.ReadAll(watch.Body)
	assert.Contains(t, string(watched), "The policy has changed")
	testwait.Until(t, "the new digest in the conductor's record", func() bool {
		return !strings.Contains(s.expect(200, admin, "GET", "/v1/x/policy", ""), "built-in")
	})

	write("rules", `"baremetal:chassis:create": "@`)
	reload(kept, 403)

	write("rules", `"baremetal:node:create": "(role:admin"`)
	reload("the old policy stays in force", 403)

	require.NoError(t, os.Remove(filepath.Join(dir, "rules")))
	reload("the old policy stays in force", 403)

	require.NoError(t, os.Remove(filepath.Join(dir, "policy.yaml")))
	reload("policy files no longer apply", 201)
}
