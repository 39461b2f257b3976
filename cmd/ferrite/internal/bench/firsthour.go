// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cmdutil"
)

func newFirstHour(env *cmdutil.Env) *cobra.Command {
	cfg := bench.FirstHourConfig{}
	f := benchFlags{env: env}
	c := &cobra.Command{
		Use: "first-hour", Short: "Enroll, verify and switch on a new fleet", Args: cmdutil.NoArgs,
		Long: `Starts a conductor and simulated machines. Then it runs "node enroll", "node provision manage" and "node power on" for all of
them, and waits until the conductor is at rest. For each step and node it reports the conductor's CPU, commits, bytes in the
log and allocations. The limit is the CPU of as many bare commits.

With --beside, the binary of another release takes turns with this one. A turn with 50,000 machines takes five to ten minutes,
and 3 GB of disk. Needs Linux.`,
		Example: `  ferrite bench first-hour --bmcs 2000 --rounds 1
  ferrite bench first-hour --bmcs 50000 --beside /opt/ferrite-0.7.0/ferrite`,
		PreRunE: func(c *cobra.Command, _ []string) error {
			if err := checkBeside(cfg.Beside); err != nil {
				return err
			}
			return f.check(c, c.Name(), cfg.Machines)
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return f.run(c, c.Name(), cfg.Machines, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				cfg.KeepData = f.keepData
				return bench.FirstHour(ctx, cfg)
			})
		},
	}
	f.add(c)
	c.Flags().IntVar(&cfg.Machines, "bmcs", 10_000, "how many machines")
	c.Flags().IntVar(&cfg.Rounds, "rounds", 3, "how many turns each release takes")
	c.Flags().DurationVar(&cfg.Calm, "calm", 45*time.Second, "the conductor is at rest when it uses under a tenth of a core for so long")
	c.Flags().StringVar(&cfg.Beside, "beside", "", "binary of another release, which is measured too")
	c.Flags().StringVar(&f.disk, "dir", "", "folder for the conductors' data (default: the system's temporary folder)")
	c.Flags().BoolVar(&f.keepData, "keep-data", false, "keep the conductors' folders and logs")
	return c
}
