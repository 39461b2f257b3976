// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package unixsocket

import (
	"net"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyADeadSocketIsReplaced(t *testing.T) {
	t.Chdir(t.TempDir()) // a socket's path must be short
	cfg := Config{Path: "api", Mode: "0660"}
	other, err := net.ListenUnix("unix", &net.UnixAddr{Name: cfg.Path})
	require.NoError(t, err)
	_, err = cfg.Listen()
	require.ErrorContains(t, err, "in use")

	other.SetUnlinkOnClose(false)
	require.NoError(t, other.Close())
	ln, err := cfg.Listen()
	require.NoError(t, err)
	info, err := os.Stat(cfg.Path)
	require.NoError(t, err)
	require.EqualValues(t, 0o660, info.Mode().Perm())
	require.NoError(t, ln.Close())

	require.NoError(t, os.WriteFile(cfg.Path, nil, 0o600))
	_, err = cfg.Listen()
	require.ErrorContains(t, err, "in use")
}

func TestTheModeIsOctal(t *testing.T) {
	for mode, valid := range map[string]bool{"": true, "666": true, "0o660": true, "0999": false, "rw": false} {
		require.Equal(t, valid, Config{Path: "api", Mode: mode}.Validate() == nil, mode)
	}
}
