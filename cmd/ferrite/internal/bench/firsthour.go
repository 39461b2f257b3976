// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

func newFirstHour(env *cmdutil.Env) *cobra.Command {
	cfg := bench.FirstHourConfig{}
	f := benchFlags{env: env}
	var profile profileFlags
	var protocol string
	phases := []string{"enroll", "verify", "soft-off", "on", "off"}
	c := &cobra.Command{
		Use: "first-hour", Short: "Enroll, verify and switch on a new fleet", Args: cmdutil.NoArgs,
		Long: `Starts a conductor and simulated machines. Then it runs "node enroll", "node provision manage" and "node power on" for all of
them, and waits until the conductor is at rest. For each step and node it reports the conductor's CPU, commits, bytes in the
log and allocations. The limit is the CPU of as many bare commits.

With --beside, the binary of another release takes turns with this one. A turn with 50,000 machines takes five to ten minutes,
and 3 GB of disk. Needs Linux.

With --profile realistic, it runs the commands of --phases in their order, with --wait and at their default pace. For each it reports
the time, the failed nodes, the conductor's CPU and memory, the slowest single request meanwhile, and the most starts in a second in one
/24. If enroll or verify is left out, it runs unmeasured on BMCs that answer at once. Between soft-off and off, on always runs.`,
		Example: `  ferrite bench first-hour --bmcs 2000 --rounds 1
  ferrite bench first-hour --bmcs 50000 --beside /opt/ferrite-0.8.0/ferrite
  ferrite bench first-hour --bmcs 2000 --profile realistic --protocol redfish --phases verify,soft-off`,
		PreRunE: func(c *cobra.Command, _ []string) error {
			if err := checkBeside(cfg.Beside); err != nil {
				return err
			}
			if err := profile.check(c, "protocol", "phases"); err != nil {
				return err
			}
			if profile.name == "" {
				return f.check(c, c.Name(), cfg.Machines)
			}
			return profile.choose(protocol, phases)
		},
		RunE: func(c *cobra.Command, _ []string) error {
			if profile.name != "" {
				return profile.run(c, &f, cfg)
			}
			return f.run(c, c.Name(), cfg.Machines, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				cfg.KeepData = f.keepData
				return bench.FirstHour(ctx, cfg)
			})
		},
	}
	f.add(c)
	profile.add(c)
	c.Flags().StringVar(&protocol, "protocol", "ipmi", "with --profile: ipmi or redfish")
	c.Flags().StringSliceVar(&profile.cfg.Phases, "phases", phases, "with --profile: the commands to measure")
	c.Flags().IntVar(&cfg.Machines, "bmcs", 10_000, "how many machines")
	c.Flags().IntVar(&cfg.Rounds, "rounds", 3, "how many turns each release takes")
	c.Flags().DurationVar(&cfg.Calm, "calm", 45*time.Second, "the conductor is at rest when it uses under a tenth of a core for so long")
	c.Flags().StringVar(&cfg.Beside, "beside", "", "binary of another release, which is measured too")
	c.Flags().StringVar(&f.disk, "dir", "", "folder for the conductors' data (default: the system's temporary folder)")
	c.Flags().BoolVar(&f.keepData, "keep-data", false, "keep the conductors' folders and logs")
	return c
}

// choose checks --protocol and --phases. They become part of the report's name, so that no saved run replaces one of another kind.
func (p *profileFlags) choose(protocol string, phases []string) error {
	if err := cmdutil.OneOf("protocol", protocol, "ipmi", "redfish"); err != nil {
		return err
	}
	if len(p.cfg.Phases) == 0 {
		return cmdutil.Usagef("--phases is empty: wanted some of %s", strings.Join(phases, ", "))
	}
	for _, name := range p.cfg.Phases {
		if err := cmdutil.OneOf("phases", name, phases...); err != nil {
			return err
		}
	}

	p.cfg.Redfish = protocol == "redfish"
	p.cfg.Bench += "-" + protocol
	if !slices.Equal(p.cfg.Phases, phases) {
		p.cfg.Bench += "-" + strings.Join(p.cfg.Phases, "-")
	}
	return nil
}
