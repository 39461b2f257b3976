// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

// fewestForCommands gives each part of the fleet some nodes.
const fewestForCommands = 100

func newCommands(env *cmdutil.Env) *cobra.Command {
	cfg := bench.FleetCommandsConfig{}
	f := benchFlags{env: env}
	c := &cobra.Command{
		Use: "commands", Short: "How long everyday commands take in a large fleet", Args: cmdutil.NoArgs,
		Long: `Fills a conductor with deployed nodes that have ports, an inventory, firmware and a problem. Then it runs lists, exports, dry
runs, changes and a backup. For each it reports the time, the CPU of the command and of the conductor, and the command's memory.

With --beside, the binary of another release takes turns with this one; it must be able to open this one's data. Needs Linux.`,
		Example: `  ferrite bench commands
  ferrite bench commands --bmcs 50000 --fleets /var/tmp --only csv,update`,
		PreRunE: func(*cobra.Command, []string) error {
			if cfg.Machines < fewestForCommands {
				return cmdutil.Usagef("--bmcs is %d: wanted %d or more", cfg.Machines, fewestForCommands)
			}
			return cmp.Or(checkBeside(cfg.Beside), checkParts(cfg.Only, bench.FleetCommandNames()))
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return f.run(c, c.Name(), cfg.Machines, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress, cfg.KeepData = at.self, at.dir, p, f.keepData
				return bench.FleetCommands(ctx, cfg)
			})
		},
	}
	f.add(c)
	c.Flags().IntVar(&cfg.Machines, "bmcs", 5000, "how many nodes, 100 or more")
	c.Flags().IntVar(&cfg.Rounds, "rounds", 1, "how many turns each release takes")
	c.Flags().StringSliceVar(&cfg.Only, "only", bench.FleetCommandNames(), "the commands to run")
	c.Flags().StringVar(&cfg.Beside, "beside", "", "binary of another release, which is measured too")
	c.Flags().StringVar(&cfg.Fleets, "fleets", "", "folder that keeps the filled fleets for later runs (default: none is kept)")
	c.Flags().StringVar(&f.disk, "dir", "", "folder for the conductors' data (default: the system's temporary folder)")
	c.Flags().BoolVar(&f.keepData, "keep-data", false, "keep the conductors' folders and logs, and the commands' output")
	return c
}
