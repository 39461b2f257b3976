// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package netfault

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The nemesis waits for this line, also from a conductor that was starting when its cables were cut.
func TestASwitchLogsTheCutsThatItStartsWith(t *testing.T) {
	ways := []Way{{From: "127.0.0.1", To: "127.0.0.2"}}
	file := filepath.Join(t.TempDir(), "cuts")
	require.NoError(t, os.WriteFile(file, []byte(Text(ways)), 0o600))

	var log strings.Builder
	s, err := Follow("127.0.0.1", file, slog.New(slog.NewTextHandler(&log, nil)))
	require.NoError(t, err)
	s.Close()
	require.Contains(t, log.String(), fmt.Sprint(ways))
}
