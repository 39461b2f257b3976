// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"
	"time"

	"github.com/spf13/cobra"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

func newBadDay(env *cmdutil.Env) *cobra.Command {
	cfg := bench.BadDayConfig{}
	f := benchFlags{env: env}
	c := &cobra.Command{
		Use: "bad-day", Short: "Three conductors on slow disks, asked to switch the whole fleet on", Args: cmdutil.NoArgs,
		Long: `Starts three conductors and delays each of their syncs, while a script asks to switch all machines on and another caller switches
single ones off. Reports five goals: the rate against the best at a smaller load, the time of a power-off against no load, the
rate in the 30 s after the disks have recovered, the time until the usual rate is back and lasts, and memory against
the fleet at rest. That is read once it has been level for as long as --for.

--beside measures the binary of another release in the same way afterwards. Needs Linux, and an open file for each client.`,
		Example: `  ferrite bench bad-day --beside /opt/ferrite-0.4.0/ferrite
  ferrite bench bad-day --bmcs 3000 --for 30s --kill-leader`,
		PreRunE: func(c *cobra.Command, _ []string) error {
			if err := checkBeside(cfg.Beside); err != nil {
				return err
			}
			if err := f.check(c, cfg.Name(), cfg.Machines); err != nil {
				return err
			}
			return cmp.Or(checkShares(cfg.Machines), cmdutil.OneOf("profile", cfg.Profile, "fast", "mid", "lan"))
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return f.run(c, cfg.Name(), cfg.Machines, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				return bench.BadDay(ctx, cfg)
			})
		},
	}
	f.add(c)
	c.Flags().IntVar(&cfg.Machines, "bmcs", 10_000, "how many machines, 100 or more")
	c.Flags().IntVar(&cfg.Clients, "clients", 10_000, "how many requests the script has under way at full load")
	c.Flags().DurationVar(&cfg.Sync, "sync", time.Second, "time that is added to each sync")
	c.Flags().DurationVar(&cfg.For, "for", time.Minute, "how long the disks are slow at full load")
	c.Flags().StringVar(&cfg.Profile, "profile", "fast", "gossip profile: fast, mid, lan; a busy host needs a slower one")
	c.Flags().BoolVar(&cfg.KillLeader, "kill-leader", false, "kill the leader of the log in the middle of that time")
	c.Flags().StringVar(&cfg.Beside, "beside", "", "binary of another release, which is measured too")
	c.Flags().StringVar(&f.disk, "dir", "", "folder for the conductors' data (default: the system's temporary folder)")
	c.Flags().BoolVar(&f.keepData, "keep-data", false, "keep the conductors' folders and logs")
	return c
}
