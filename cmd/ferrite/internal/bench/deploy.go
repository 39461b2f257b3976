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

func newDeploy(env *cmdutil.Env) *cobra.Command {
	cfg := bench.DeployConfig{}
	f := benchFlags{env: env}
	var profile profileFlags
	var scenario, beside string
	var boot time.Duration
	name, measure := "deploy", bench.Deploy
	c := &cobra.Command{
		Use: "deploy", Short: "Installation of a simulated fleet by its agents", Args: cmdutil.NoArgs,
		Long: `Installs a simulated fleet at once: each machine boots an agent, gets a small image, and boots from disk. Reports the time
from the first request to the last active node, the conductor's CPU for each node, the latency of reads meanwhile, and the
failures. The conductor and the machines are separate processes.

--scenario waiting measures the CPU for agents that only send heartbeats. --scenario takeover kills one of three conductors, which
owns a third of the running deployments.

--scenario cloud installs with simulated Glance and Neutron, by the network interfaces flat and neutron, in turns with a standalone
conductor that serves the image from its cache. It counts Neutron's writes and Glance's downloads, and compares the CPU.

--scenario fast-track takes machines whose boot lasts --boot from manageable through inspection and cleaning to active, in turns
with and without deploy.fast_track, and compares the times.

--profile realistic replaces the scenarios. It runs "node provision provide" and "node deploy" for all machines, with --wait and at
their default pace, and reports them as "ferrite bench first-hour" does with that profile.`,
		Example: "  ferrite bench deploy --bmcs 100\n  ferrite bench deploy --bmcs 1000 --rounds 1 --out bench/results",
		PreRunE: func(c *cobra.Command, _ []string) error {
			if err := cmdutil.OneOf("scenario", scenario, "install", "waiting", "takeover", "cloud", "fast-track"); err != nil {
				return err
			}
			if err := cmp.Or(profile.check(c, "beside"), checkBeside(beside)); err != nil {
				return err
			}
			if profile.name != "" {
				if scenario != "install" {
					return cmdutil.Usagef("--scenario %s with --profile: wanted one of them", scenario)
				}
				return nil
			}
			switch scenario {
			case "waiting":
				name, measure = "deploy-waiting", bench.DeployWaiting
			case "takeover":
				name, measure = "deploy-takeover", bench.DeployTakeover
			case "cloud":
				name, measure = "deploy-cloud", bench.DeployCloud
			case "fast-track":
				if boot > 5*time.Minute {
					return cmdutil.Usagef("--boot is %s: wanted at most 5m", boot)
				}
				name, measure, cfg.Boot = "deploy-fast-track", bench.DeployFastTrack, boot
			}
			return f.check(c, name, cfg.BMCs)
		},
		RunE: func(c *cobra.Command, _ []string) error {
			if profile.name != "" {
				profile.cfg.Phases = []string{"provide", "deploy"}
				return profile.run(c, &f, bench.FirstHourConfig{Machines: cfg.BMCs, Rounds: cfg.Rounds, Beside: beside})
			}
			return f.run(c, name, cfg.BMCs, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				return measure(ctx, cfg)
			})
		},
	}
	f.add(c)
	profile.add(c)
	c.Flags().StringVar(&beside, "beside", "", "with --profile: binary of another release, which is measured too")
	c.Flags().StringVar(&scenario, "scenario", "install", "install, waiting, takeover, cloud or fast-track")
	c.Flags().DurationVar(&boot, "boot", 8*time.Second, "how long a machine takes to boot in scenario fast-track")
	c.Flags().DurationVar(&cfg.For, "for", 3*time.Minute, "length of a round of scenario waiting; an agent's heartbeats are up to 3 minutes apart")
	c.Flags().IntVar(&cfg.BMCs, "bmcs", 100, "how many machines")
	c.Flags().IntVar(&cfg.Rounds, "rounds", 3, "how many rounds")
	return c
}
