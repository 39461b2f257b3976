// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"time"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/sched/ctxtime"
)

// Watch polls until Ctrl-C or until poll fails. live is true if the output is a terminal, which can be redrawn.
func Watch(c *cobra.Command, every time.Duration, poll func(live, first bool) error) error {
	for first := true; ; first = false {
		if err := poll(ui.IsTerminal(c.OutOrStdout()), first); err != nil && c.Context().Err() == nil {
			return err
		}
		if !ctxtime.Sleep(c.Context(), every) {
			return nil
		}
	}
}

// CheckWatch validates the flags of --watch. It allows at most ten polls a second.
func CheckWatch(watch bool, output string, every time.Duration) error {
	switch {
	case watch && output != "table":
		return Usagef("--watch goes with -o table only")
	case every < 100*time.Millisecond:
		return Usagef("--interval is %s: wanted 100ms or more", every)
	}
	return nil
}
