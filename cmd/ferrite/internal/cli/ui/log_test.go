// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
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
	assert.Same(t, file, WithPriorities(file), "a redirected log gets no prefixes")

	var stat syscall.Stat_t
	require.NoError(t, syscall.Stat(file.Name(), &stat))
	t.Setenv("JOURNAL_STREAM", fmt.Sprintf("%d:%d", stat.Dev, stat.Ino))
	w := WithPriorities(file)
	for _, h := range []slog.Handler{slog.NewJSONHandler(w, nil), NewTextHandler(w, slog.LevelInfo, Palette(false))} {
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

func TestConsoleLogIsOneReadableLine(t *testing.T) {
	var b bytes.Buffer
	log := slog.New(NewTextHandler(&b, slog.LevelInfo, false)).With("node", "1be2").WithGroup("bmc")
	log.Debug("hidden")
	log.Warn("it failed\nbadly", "error", errors.New("no answer"), "try", 3, slog.Group("from", "host", "a"), "empty", "")
	got := b.String()
	if i := strings.Index(got, " "); i != len("15:04:05") {
		t.Fatalf("%q", got)
	}
	if want := " WARN  it failed badly node=1be2 bmc.error=\"no answer\" bmc.try=3 bmc.from.host=a bmc.empty=\"\"\n"; got[8:] != want {
		t.Errorf("%q, wanted %q", got[8:], want)
	}
}

func TestConsoleLogCannotDriveTheTerminal(t *testing.T) {
	var b bytes.Buffer
	slog.New(NewTextHandler(&b, slog.LevelInfo, false)).Info("a\x1b[2Jb", "k", "\x1b]0;x\x07")
	if strings.ContainsAny(b.String(), "\x1b\x07") {
		t.Errorf("%q", b.String())
	}
}

func TestLoggerOffATerminalIsJSON(t *testing.T) {
	var b bytes.Buffer
	slog.New(LogFormat(&b, "auto", slog.LevelInfo, nil)(&b)).Info("ready", "api", "x")
	if !strings.HasPrefix(b.String(), `{"time":`) || !strings.Contains(b.String(), `"api":"x"`) {
		t.Errorf("%s", b.String())
	}
}
