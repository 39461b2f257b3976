// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package embedded

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"syscall"
)

// logger hands the server's lines to slog. A fatal error is kept for Start and never ends the process; its notices are noise here
// and become debug lines.
type logger struct {
	log *slog.Logger

	mu    sync.Mutex // guards the field below
	cause error
}

// Noticef writes a debug line.
func (l *logger) Noticef(format string, v ...any) {
	l.log.Debug("nats server", "says", line(format, v))
}

// Warnf writes a warning.
func (l *logger) Warnf(format string, v ...any) { l.log.Warn("nats server", "says", line(format, v)) }

// Errorf writes an error. A dead conductor is reported elsewhere, so failures to reach its server are expected.
func (l *logger) Errorf(format string, v ...any) {
	if text := line(format, v); strings.HasPrefix(text, "Error trying to connect to route") {
		l.log.Debug("nats server", "says", text)
	} else {
		l.log.Error("nats server", "says", text)
	}
}

// Debugf writes nothing: the server is started without its debug lines.
func (l *logger) Debugf(string, ...any) {}

// Tracef writes nothing: it would show payloads.
func (l *logger) Tracef(string, ...any) {}

// Fatalf writes an error and keeps the first one.
func (l *logger) Fatalf(format string, v ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cause == nil {
		l.cause = errors.New(line(format, v))
		if len(v) > 0 {
			if err, ok := v[len(v)-1].(error); ok && errors.Is(err, syscall.EADDRINUSE) {
				l.cause = err // the port was taken after the probe, and the caller may try another
			}
		}
	}
	l.log.Error("nats server", "says", line(format, v))
}

func (l *logger) fatal() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cause
}

func line(format string, v []any) string { return fmt.Sprintf(format, v...) }
