// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package serve

import (
	"errors"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/config"
	"ferrite/internal/host/logqueue"
	"ferrite/persistence"
)

// How long an end waits for a log output that takes no line.
const (
	flushAtEnd   = 5 * time.Second
	flushAtFault = time.Second
)

// logSettings returns the format that the settings ask for, of lines that go to the standard error.
func logSettings(s *config.Config, level *slog.LevelVar) func(io.Writer) slog.Handler {
	setLevel(level, s)
	return ui.LogFormat(os.Stderr, s.String("log_format"), level, withCause)
}

// withCause marks the error of a write that has found no leader, or has lost it.
func withCause(_ []string, a slog.Attr) slog.Attr {
	if a.Key != "error" {
		return a
	}
	err, _ := a.Value.Any().(error)
	if errors.Is(err, persistence.ErrNoQuorum) || errors.Is(err, persistence.ErrUnknown) {
		return slog.Group("", slog.String("error", err.Error()), slog.Bool("no_leader", true))
	}
	return a
}

// openOutput returns the conductor's log output, whose reader can neither stop nor end the process.
func openOutput(s *config.Config, level *slog.LevelVar) *logqueue.Queue {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // unlike Ignore, this is not passed on to other programs
	return logqueue.New(ui.WithPriorities(os.Stderr), logSettings(s, level))
}

// closeOutput writes the last lines. If the output is blocked, a failure ends the process here, because printing it would never return.
func closeOutput(output *logqueue.Queue, failure error) {
	if !output.Flush(flushAtEnd) && failure != nil {
		os.Exit(1)
	}
}

// exiter returns the function with which a conductor ends at once, after the line that says why.
func exiter(output *logqueue.Queue) func(code int) {
	return func(code int) {
		output.Flush(flushAtFault)
		os.Exit(code)
	}
}
