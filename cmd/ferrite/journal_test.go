// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestJournalGetsPriorities(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "stream"))
	require.NoError(t, err)
	defer file.Close()
	t.Setenv("JOURNAL_STREAM", "0:0")
	assert.Same(t, file, withPriorities(file), "a redirected log gets no prefixes")

	var stat syscall.Stat_t
	require.NoError(t, syscall.Stat(file.Name(), &stat))
	t.Setenv("JOURNAL_STREAM", fmt.Sprintf("%d:%d", stat.Dev, stat.Ino))
	w := withPriorities(file)
	for _, h := range []slog.Handler{slog.NewJSONHandler(w, nil), newConsole(w, slog.LevelInfo, palette(false))} {
		log := slog.New(h)
		log.Info("12:00:00 ERROR")
		log.Warn("b")
		log.Error("c")
	}
	fmt.Fprintln(w, "ferrite: the port is taken")
	text, err := os.ReadFile(file.Name())
	require.NoError(t, err)
	assert.Regexp(t, `^([^<].*\n<4>.*\n<3>.*\n){2}<3>ferrite: .*\n$`, string(text))
}
