// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
)

func TestCommandsFindTheInstalledSettings(t *testing.T) {
	for _, name := range []string{"FERRITE_CONFIG", "FERRITE_API", "FERRITE_API_CA"} {
		t.Setenv(name, "")
		require.NoError(t, os.Unsetenv(name))
	}
	defer func(file, dir string) { settings.SystemFile, settings.SystemDataDir = file, dir }(settings.SystemFile, settings.SystemDataDir)
	settings.SystemFile, settings.SystemDataDir = filepath.Join(t.TempDir(), "ferrite.yaml"), t.TempDir()
	require.NoError(t, os.WriteFile(settings.SystemFile, []byte("api_listen: 0.0.0.0:7000\napi_tls_auto: true\ntls_ca: /own.pem\n"), 0o600))
	parse := func(line string) *cobra.Command {
		c, args, err := newRoot().Find(strings.Fields(line))
		require.NoError(t, err)
		require.NoError(t, c.ParseFlags(args))
		return c
	}
	for line, want := range map[string]bool{"doctor": true, "config check": true, "serve": false, "doctor --data-dir other": false, "doctor --config=": false} {
		c := parse(line)
		s, err := settings.Peek(c, c.Flags())
		require.NoError(t, err)
		assert.Equal(t, want, s.HTTPS(), line)
		assert.Equal(t, want, s.String("data_dir") == settings.SystemDataDir, line)
	}
	for line, want := range map[string]string{
		"node list":                             "https://127.0.0.1:7000 /own.pem",
		"cluster members --ca-file x":           "https://127.0.0.1:7000 x",
		"node list --api " + cmdutil.DefaultAPI: cmdutil.DefaultAPI + " ",
	} {
		c := parse(line)
		settings.UseLocalAPI(c)
		assert.Equal(t, want, c.Flag("api").Value.String()+" "+c.Flag("ca-file").Value.String())
	}
}
