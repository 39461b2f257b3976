// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"

	"github.com/spf13/cobra"

	"ferrite/bench"
)

func newBenchDeploy() *cobra.Command {
	cfg := bench.DeployConfig{}
	var f benchFlags
	c := &cobra.Command{
		Use: "deploy", Short: "Installation of a simulated fleet by its agents", Args: noArgs,
		Long: `Installs a simulated fleet at once: each machine boots an agent, gets a small image, and boots from disk. Reports the time
from the first request to the last active node, the conductor's CPU for each node, the latency of reads meanwhile, and the
failures. The conductor and the machines are separate processes.`,
		Example: "  ferrite bench deploy --bmcs 100\n  ferrite bench deploy --bmcs 1000 --rounds 1 --out bench/results",
		PreRunE: func(c *cobra.Command, _ []string) error { return f.check(c, "deploy", cfg.BMCs) },
		RunE: func(c *cobra.Command, _ []string) error {
			return f.run(c, "deploy", cfg.BMCs, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				return bench.Deploy(ctx, cfg)
			})
		},
	}
	f.add(c)
	c.Flags().IntVar(&cfg.BMCs, "bmcs", 100, "how many machines")
	c.Flags().IntVar(&cfg.Rounds, "rounds", 3, "how many rounds")
	return c
}
