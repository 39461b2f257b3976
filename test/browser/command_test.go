// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/client"
)

// shell runs ferrite for a user who has only a folder for settings.
type shell struct {
	t   *testing.T
	env []string
}

func newShell(t *testing.T, api string) shell {
	return shell{t, []string{"XDG_CONFIG_HOME=" + t.TempDir(), "FERRITE_API=" + api}}
}

func (s shell) command(args ...string) *exec.Cmd {
	cmd := exec.Command(os.Getenv("FERRITE_BIN"), args...)
	cmd.Env = s.env
	return cmd
}

// run returns the standard output of a command that must succeed.
func (s shell) run(args ...string) string {
	s.t.Helper()
	var stderr strings.Builder
	cmd := s.command(args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	require.NoError(s.t, err, stderr.String())
	return strings.TrimSpace(string(out))
}

// whoHas asks the first conductor about a token, and returns its user and role.
func (s *site) whoHas(token string) (string, error) {
	api := client.New(s.url(), client.WithToken(token))
	defer api.Close()
	var me struct{ User, Role string }
	err := api.Do(s.t.Context(), "GET", "/v1/x/me", nil, &me)
	return me.User + " " + me.Role, err
}

// accepts checks the user and the role of a token.
func (s *site) accepts(token, userAndRole string) {
	s.t.Helper()
	who, err := s.whoHas(token)
	require.NoError(s.t, err)
	require.Equal(s.t, userAndRole, who)
}

// refuses checks that a token gets 401 and a reason.
func (s *site) refuses(token, reason string) {
	s.t.Helper()
	_, err := s.whoHas(token)
	require.ErrorContains(s.t, err, reason)
	require.Equal(s.t, 401, client.Status(err))
}
