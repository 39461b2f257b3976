// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

// fewestToStop gives each part of the fleet some machines.
const fewestToStop = 100

func newStop(env *cmdutil.Env) *cobra.Command {
	cfg := bench.StopConfig{}
	f := benchFlags{env: env}
	c := &cobra.Command{
		Use: "stop", Short: "Shut a busy fleet down and keep it off, while a conductor dies", Args: cmdutil.NoArgs,
		Long: `Starts three conductors and realistic machines. Two thirds of them run, a job is switching one third on, and another is deploying
one in 50. One in 20 ignores its button. Then it runs "node power soft-off --keep-off --force-after" for all, and kills the leader.

It reports the time until the machines themselves are all off, and how many start again. The goal is five minutes plus --force-after,
and none. Needs Linux.`,
		Example: `  ferrite bench stop --bmcs 50000 --out bench/results
  ferrite bench stop --bmcs 300 --hurry 10 --force-after 20s --kill-after 3s --calm 10s`,
		PreRunE: func(*cobra.Command, []string) error {
			if cfg.Machines < fewestToStop {
				return cmdutil.Usagef("--bmcs is %d: wanted %d or more", cfg.Machines, fewestToStop)
			}
			if err := checkHurry(cfg.Hurry); err != nil {
				return err
			}
			return cmdutil.OneOf("gossip-profile", cfg.Gossip, "fast", "mid", "lan")
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return f.run(c, cfg.Name(), cfg.Machines, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				return bench.Stop(ctx, cfg)
			})
		},
	}
	f.add(c)
	c.Flags().IntVar(&cfg.Machines, "bmcs", 10_000, "how many machines, 100 or more")
	c.Flags().DurationVar(&cfg.ForceAfter, "force-after", 2*time.Minute, "how long a system gets to shut down")
	c.Flags().DurationVar(&cfg.KillAfter, "kill-after", 10*time.Second, "kill the leader so long after the stop has begun")
	c.Flags().DurationVar(&cfg.Calm, "calm", 100*time.Second, "how long the machines are watched after the stop")
	c.Flags().DurationVar(&cfg.Limit, "limit", 20*time.Minute, "end a stop that takes longer, and report how far it has come")
	c.Flags().Float64Var(&cfg.Hurry, "hurry", 1, "divide the machines' times by this factor")
	c.Flags().StringVar(&cfg.Gossip, "gossip-profile", "fast", "fast, mid or lan; a busy host needs a slower one")
	c.Flags().StringVar(&f.disk, "dir", "", "folder for the conductors' data (default: the system's temporary folder)")
	c.Flags().BoolVar(&f.keepData, "keep-data", false, "keep the conductors' folders and logs")
	return c
}
