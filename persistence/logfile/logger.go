// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"context"
	"log/slog"
	"strings"

	"github.com/hashicorp/go-hclog"
)

// Logger is the logger that raft and its log file want.
type Logger struct{ hclog.Logger }

// NewLogger passes warnings and errors on to slog.
func NewLogger(log *slog.Logger) *Logger {
	return &Logger{hclog.New(&hclog.LoggerOptions{Level: hclog.Warn, Output: lines{log}, DisableTime: true})}
}

type lines struct{ log *slog.Logger }

// ordinary lists the prefixes of raft's routine log lines: unreachable or returning members, and elections. They repeat for each member and
// retry. The conductor instead logs a lost member once from gossip, and tellLeaders logs a new leader.
var ordinary = []string{
	"failed to contact", "failed to heartbeat to", "failed to appendEntries to", "failed to pipeline appendEntries", "failed to start pipeline replication",
	"failed to make requestVote RPC", "failed to make pre-vote RPC", "failed to decode incoming command", "failed to flush response", "failed to get previous log",
	"previous log term mis-match", "appendEntries rejected, sending older logs", "peer has newer term", "new leader elected, stepping down", "clearing log suffix",
	"rejecting vote request", "rejecting pre-vote request", "duplicate requestVote", "heartbeat timeout reached", "Election timeout reached", "pre-vote campaign failed",
	"no known peers, aborting election", "not part of stable configuration", "unable to get address for server", "could not get configuration for stats",
	"failed to send snapshot to", "failed to accept connection", "skipping application of old log",
}

func (l lines) Write(p []byte) (int, error) {
	text := strings.TrimSpace(string(p))
	rest, grave := strings.CutPrefix(text, "[ERROR]")
	rest = strings.TrimSpace(strings.TrimPrefix(rest, "[WARN]"))
	level := slog.LevelWarn
	if grave {
		level = slog.LevelError
	}
	for _, s := range ordinary {
		if strings.HasPrefix(rest, s) {
			level = slog.LevelDebug
		}
	}
	// A member needs a compacted entry, so raft sends it a snapshot. Where a missing entry is damage, raft also panics.
	if strings.HasPrefix(rest, "failed to get log:") && strings.HasSuffix(rest, `error="log not found"`) {
		level = slog.LevelDebug
	}
	l.log.Log(context.Background(), level, "raft", "text", rest)
	return len(p), nil
}
