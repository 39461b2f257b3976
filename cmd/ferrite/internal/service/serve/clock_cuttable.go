// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build cuttable

package serve

import (
	"log/slog"
	"os"
	"strings"
	"time"

	"ferrite/internal/host/wallclock"
)

// In a build for tests, the clock of flows is ahead by the duration in the file CLOCK_FILE.
func init() {
	file := os.Getenv("CLOCK_FILE")
	if file == "" {
		return
	}
	go func() {
		var before time.Duration
		for range time.Tick(50 * time.Millisecond) {
			text, _ := os.ReadFile(file) // without a valid file the clock stays as it is
			if ahead, err := time.ParseDuration(strings.TrimSpace(string(text))); err == nil && ahead != before {
				wallclock.Shift(ahead - before)
				before = ahead
				slog.Warn("the clock is stepped", "ahead", ahead.String())
			}
		}
	}()
}
