// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sdnotify

import (
	"context"
	"log/slog"
	"time"
)

// Report sends a state to systemd; a failure is not fatal.
func Report(log *slog.Logger, lines ...string) {
	if err := Send(lines...); err != nil {
		log.Warn("systemd could not be notified", "error", err)
	}
}

// FeedWatchdog pings systemd's watchdog periodically while the alive check passes, until ctx ends. Without pings, systemd restarts the
// conductor.
func FeedWatchdog(ctx context.Context, log *slog.Logger, every time.Duration, alive func(context.Context) error) {
	if every <= 0 {
		return
	}
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		try, cancel := context.WithTimeout(ctx, every)
		err := alive(try)
		cancel()
		switch {
		case ctx.Err() != nil:
			return
		case err != nil:
			log.Error("the watchdog is not fed, because the conductor does not work", "error", err)
		default:
			Report(log, Watchdog)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}
