// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"fmt"
	"io"
	"log/slog"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/persistence/archive"
)

// NewCompact returns the command "ferrite compact".
func NewCompact(env *cmdutil.Env) *cobra.Command {
	a, dir := env.API(), ""
	c := &cobra.Command{
		Use: "compact", Short: "Reclaim the disk space that a data folder does not need", Args: cmdutil.NoArgs,
		Long: `Reclaim the disk space that one conductor's data folder does not need: take a snapshot, truncate the log, and copy the state
into new files. No record changes. It needs room for one copy of the live data, and may be interrupted at any point.

A running conductor does this automatically as its folder grows, and keeps serving meanwhile. The command asks the one at --api.
With --data-dir it works on the folder of a stopped conductor; run it as the folder's owner.`,
		Example: "  ferrite compact --api https://c2:6385\n" +
			"  sudo -u ferrite ferrite compact --data-dir /var/lib/ferrite",
		RunE: func(c *cobra.Command, args []string) error {
			if !c.Flags().Changed("data-dir") {
				if len(cmdutil.Addresses(a.URL)) > 1 {
					return cmdutil.Usagef("the API has several addresses: wanted --api with the one conductor to compact")
				}
				return a.Run(func(c *cobra.Command, api *client.Client, _ []string) error {
					bars := &stepBars{w: c.ErrOrStderr()}
					done, err := api.Compact(c.Context(), bars.show)
					return reportCompaction(c, bars, done, err)
				})(c, args)
			}
			if dir == "" {
				return cmdutil.Usagef("--data-dir is empty: wanted the data folder of a stopped conductor")
			}
			bars := &stepBars{w: c.ErrOrStderr()}
			done, err := archive.Compact(c.Context(), dir, slog.New(slog.DiscardHandler), bars.show)
			return reportCompaction(c, bars, client.Compaction{Before: client.DiskUse(done.Before), After: client.DiskUse(done.After)}, err)
		},
	}
	cmdutil.BindAPI(c, a)
	c.Flags().StringVar(&dir, "data-dir", "", "compact this folder of a stopped conductor, instead of asking a running one")
	return c
}

// stepBars shows one progress bar for each step, in megabytes.
type stepBars struct {
	w      io.Writer
	step   string
	move   func(done, about int)
	finish func()
}

func (b *stepBars) show(step string, done, total uint64) {
	if total == 0 {
		return
	}
	if step != b.step {
		b.end()
		b.step = step
		b.move, b.finish = ui.ProgressEvery(b.w, fmt.Sprintf("%-8s MB", ui.Plain(step)), 1)
	}
	b.move(int(done>>20), int(total>>20))
}

func (b *stepBars) end() {
	if b.finish != nil {
		b.finish()
		b.finish = nil
	}
}

// reportCompaction prints what was given back, also by a compaction that failed halfway, and passes its error on.
func reportCompaction(c *cobra.Command, bars *stepBars, done client.Compaction, err error) error {
	bars.end()
	before, after := done.Before, done.After
	if err != nil && after.Total() >= before.Total() {
		return err
	}
	megabytes := func(bytes uint64) string { return fmt.Sprintf("%.1f MB", float64(bytes)/(1<<20)) }
	out := c.OutOrStdout()
	row := func(name, before, after string) { fmt.Fprintf(out, "%-10s %12s %12s\n", name, before, after) }
	row("", "BEFORE", "AFTER")
	row("log", megabytes(before.Log), megabytes(after.Log))
	row("snapshots", megabytes(before.Snapshots), megabytes(after.Snapshots))
	row("state", megabytes(before.State), megabytes(after.State))
	fmt.Fprintf(out, "gave back %s; the three now take %s\n", megabytes(before.Total()-min(before.Total(), after.Total())), megabytes(after.Total()))
	return err
}
