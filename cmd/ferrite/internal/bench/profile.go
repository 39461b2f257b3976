// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/sim"
)

// profileFlags are the flags with which a bench runs the product's commands on machines that take time.
type profileFlags struct {
	name string // "" = the bench runs in its usual way
	cfg  bench.CommandsConfig
}

func (p *profileFlags) add(c *cobra.Command) {
	c.Flags().StringVar(&p.name, "profile", "", "realistic: machines take as long as real ones, as in \"ferrite sim\"; one round by default")
	c.Flags().Float64Var(&p.cfg.Hurry, "hurry", 1, "with --profile: divide the machines' times by this factor")
	c.Flags().DurationVar(&p.cfg.Limit, "limit", 2*time.Hour, "with --profile: stop at a command that takes longer, and report how far it has come")
}

// check reads the flags, and names the report. own are the command's further flags that need a profile.
func (p *profileFlags) check(c *cobra.Command, own ...string) (err error) {
	if p.name == "" {
		for _, flag := range append(own, "hurry", "limit") {
			if c.Flags().Changed(flag) {
				return cmdutil.Usagef("--%s without --profile: add --profile realistic, or leave it out", flag)
			}
		}
		return nil
	}
	p.cfg.Profile, err = sim.ProfileNamed(p.name)
	if err != nil {
		return cmdutil.Usage(err)
	}
	if err := checkHurry(p.cfg.Hurry); err != nil {
		return err
	}

	p.cfg.Bench = c.Name() + "-" + p.name
	if p.cfg.Hurry > 1 {
		p.cfg.Bench += "-hurried"
	}
	return nil
}

func checkHurry(factor float64) error {
	if factor >= 1 && factor <= 1e6 {
		return nil
	}
	return cmdutil.Usagef("--hurry is %v: wanted a factor from 1 to 1000000", factor)
}

func (p *profileFlags) run(c *cobra.Command, f *benchFlags, site bench.FirstHourConfig) error {
	if !c.Flags().Changed("rounds") {
		site.Rounds = 1
	}
	return f.run(c, p.cfg.Bench, site.Machines, func(ctx context.Context, at place, progress bench.Progress) (*bench.Report, error) {
		site.Self, site.Dir, site.Progress, site.KeepData = at.self, at.dir, progress, f.keepData
		p.cfg.FirstHourConfig = site
		return bench.Commands(ctx, p.cfg)
	})
}
