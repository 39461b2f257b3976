// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
)

const profileHelp = `
--profile realistic gives each machine its own times, by the seed. In the median, IPMI answers in 50 ms and Redfish in 1 s, a
power state shows after 10 s, a shutdown takes 90 s, a boot 4 min, and an image, a secure erase or a BMC's restart 2 min. A BIOS
update takes 20 min, and overwriting a disk 4 h. --hurry shortens them all. A flag that sets a time replaces the profile's.
`

// simProfile holds the flags of "sim" that say how long machines take.
type simProfile struct {
	name  string
	hurry float64
}

func (p *simProfile) register(c *cobra.Command) {
	c.Flags().StringVar(&p.name, "profile", "", "realistic: machines take as long as real ones (default: they need no time)")
	c.Flags().Float64Var(&p.hurry, "hurry", 1, "divide the times of the profile and of most faults, and the agents' pauses, by this factor")
	_ = c.RegisterFlagCompletionFunc("profile", cobra.FixedCompletions([]string{"realistic"}, cobra.ShellCompDirectiveNoFileComp)) // the flag is there
}

// apply sets the profile, without the times that other flags have given.
func (p *simProfile) apply(f *pflag.FlagSet, cfg *sim.Config, ramdisk *agents.Config) error {
	times, err := sim.ProfileNamed(p.name)
	if err != nil {
		return err
	}
	if !(p.hurry >= 1 && p.hurry <= 1e6) {
		return fmt.Errorf("hurry is %v: wanted a factor from 1 to 1000000", p.hurry)
	}

	for flag, replaced := range map[string][]*sim.Span{
		"latency":     {&times.IPMI, &times.Redfish},
		"agent-boot":  {&times.Boot},
		"agent-step":  {&times.ImageWrite, &times.QuickErase, &times.SecureErase, &times.Overwrite},
		"agent-erase": {&times.SecureErase, &times.Overwrite},
	} {
		for _, span := range replaced {
			if f.Changed(flag) {
				*span = sim.Span{}
			}
		}
	}
	if f.Changed("latency") {
		times.Idle = 0
	}
	if !f.Changed("agent-speed") {
		ramdisk.Speed = p.hurry
	}
	cfg.Profile, cfg.Hurry = times, p.hurry
	return nil
}
