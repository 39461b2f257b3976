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

func newWeight(env *cmdutil.Env) *cobra.Command {
	cfg := bench.WeightConfig{}
	f := benchFlags{env: env}
	c := &cobra.Command{
		Use: "weight", Short: "What real nodes cost beside bare ones", Args: cmdutil.NoArgs,
		Long: `Fills conductors with bare and with real nodes, and reports each figure with its goal. A real node has four ports, an inventory
of 100 KB, 400 BIOS settings, 100 firmware components and a config drive; a bare one has the ports alone. Both are deployed.

The part "fleets" measures memory, the data folder at rest, the time to start and a small PATCH. "drive" measures what a config
drive adds to the log of a deployment by an agent. "catch-up" measures what a returning conductor is sent over a slow link.
A real node needs up to four times its config drive and 150 KB more on the disk.`,
		Example: `  ferrite bench weight --out bench/results
  ferrite bench weight --sizes 50000 --drive-kb 20 --real-only --only fleets --dir /var/tmp
  ferrite bench weight --sizes 500 --only fleets --keep-data`,
		PreRunE: func(c *cobra.Command, _ []string) error {
			if err := checkParts(cfg.Parts, bench.WeightParts()); err != nil {
				return err
			}
			slices.Sort(cfg.Sizes)
			cfg.Sizes = slices.Compact(cfg.Sizes)
			if err := checkCounts(c.Flags()); err != nil {
				return err
			}
			return f.check(c, "weight", slices.Max(cfg.Sizes))
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return f.run(c, "weight", slices.Max(cfg.Sizes), func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				return bench.Weight(ctx, cfg)
			})
		},
	}
	f.add(c)
	f.addDrive(c, &cfg.DriveKB)
	c.Flags().IntSliceVar(&cfg.Sizes, "sizes", []int{500, 5000}, "sizes of the fleets")
	c.Flags().IntVar(&cfg.Rounds, "rounds", 3, "how many rounds of restarts, PATCHes and deployments by agents")
	c.Flags().BoolVar(&cfg.RealOnly, "real-only", false, "leave out the bare fleets and the ratios to them")
	c.Flags().StringSliceVar(&cfg.Parts, "only", bench.WeightParts(), "the parts to run")
	c.Flags().IntVar(&cfg.Patches, "patches", 500, "small PATCHes of each fleet in a round")
	c.Flags().DurationVar(&cfg.Rest, "rest", 45*time.Second, "how long a data folder must not change to be at rest; conductors compact theirs 30 s after the last change")
	c.Flags().IntVar(&cfg.Mbit, "mbit", 20, "speed of the link to a returning conductor, in Mbit/s")
	c.Flags().BoolVar(&f.keepData, "keep-data", false, `keep the data folders; "ferrite serve --name bench --data-dir" opens those of the fleets`)
	return c
}

// checkParts checks the flag --only of a bench with parts.
func checkParts(chosen, all []string) error {
	if len(chosen) == 0 {
		return cmdutil.Usagef("--only is empty: wanted some of %s", strings.Join(all, ", "))
	}
	for _, part := range chosen {
		if err := cmdutil.OneOf("only", part, all...); err != nil {
			return err
		}
	}
	return nil
}

// largestDriveKB keeps a config drive within what the API takes.
const largestDriveKB = 64_000

// addDrive adds the flags for the size of config drives and for the disk that takes them.
func (f *benchFlags) addDrive(c *cobra.Command, kb *int) {
	f.driveKB = kb
	c.Flags().IntVar(kb, "drive-kb", 200, "size of a real node's config drive as text, in KB")
	c.Flags().StringVar(&f.disk, "dir", "", "folder for the conductors' data (default: the system's temporary folder)")
}

// addReal adds the flags that make the nodes of a bench real.
func (f *benchFlags) addReal(c *cobra.Command, h *bench.Heft) {
	c.Flags().BoolVar(&h.Real, "real", false, "give each node four ports, an inventory of 100 KB, 400 BIOS settings and a config drive")
	f.addDrive(c, &h.DriveKB)
}

// checkDrive refuses a size of config drives that would have no effect, or that no conductor takes.
func (f *benchFlags) checkDrive(c *cobra.Command) error {
	if !c.Flags().Changed("drive-kb") {
		return nil
	}
	if on, err := c.Flags().GetBool("real"); err == nil && !on {
		return cmdutil.Usagef("--drive-kb is %d, but only real nodes have a config drive: add --real", *f.driveKB)
	}
	if *f.driveKB > largestDriveKB {
		return cmdutil.Usagef("--drive-kb is %d: wanted at most %d", *f.driveKB, largestDriveKB)
	}
	return nil
}
