// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/openstack/keystone/keystonetest"
)

// keystoneSite is a conductor whose callers come from a simulated Keystone.
type keystoneSite struct {
	*site
	keystone *keystonetest.Server
}

func siteWithUsers(t *testing.T, args ...string) keystoneSite {
	t.Helper()
	s, k := newKeystoneSite(t, args...)
	return keystoneSite{s, k}
}

// expect sends a user's request, and returns the body of its answer.
func (s keystoneSite) expect(status int, user, method, path, body string) string {
	s.t.Helper()
	request, err := http.NewRequestWithContext(s.t.Context(), method, s.api+path, strings.NewReader(body))
	require.NoError(s.t, err)
	request.Header.Set("X-Auth-Token", s.keystone.Token(user))
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("X-OpenStack-Ironic-API-Version", "latest")

	answer, err := http.DefaultClient.Do(request)
	require.NoError(s.t, err)
	defer answer.Body.Close()

	text, err := io.ReadAll(answer.Body)
	require.NoError(s.t, err)
	require.Equal(s.t, status, answer.StatusCode, "%s", text)
	return string(text)
}
