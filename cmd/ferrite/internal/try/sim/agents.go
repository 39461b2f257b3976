// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/internal/config"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
)

// simAgents are the flags of "sim" about what runs on the machines.
type simAgents struct {
	on     bool
	cfg    agents.Config
	faults map[string]string
}

func (a *simAgents) register(c *cobra.Command) {
	a.cfg = agents.Defaults()
	f := c.Flags()
	f.BoolVar(&a.on, "agents", false, "let machines that boot from network or CD run a ramdisk with an agent")
	f.StringVar(&a.cfg.BootURL, "boot-url", "", "server of the machines' boot scripts, at /boot/mac/MAC")
	f.StringVar(&a.cfg.APIURL, "api-url", "", "agents' API URL, if no boot script names one")
	f.StringVar(&a.cfg.Listen, "agents-listen", a.cfg.Listen, "loopback address at which all agents answer")
	config.DurationFlag(f, &a.cfg.Boot, "agent-boot", "time from power on to the boot script")
	config.DurationFlag(f, &a.cfg.Start, "agent-start", "time from the loaded ramdisk to its agent")
	f.Float64Var(&a.cfg.Link, "agent-link", 0, "download boot files and images through one link of so many Mbit/s")
	config.DurationFlag(f, &a.cfg.Step, "agent-step", "time that each step takes")
	config.DurationFlag(f, &a.cfg.Erase, "agent-erase", "time that the step erase_devices takes, like 9h")
	f.Float64Var(&a.cfg.Speed, "agent-speed", a.cfg.Speed, "divide the agents' pauses between heartbeats and retries by this factor")
	f.StringToStringVar(&a.faults, "agent-fault", nil, "shares of agents with a fault each, like dies=0.1,late=0.01 (listed above)")
	_ = c.RegisterFlagCompletionFunc("agent-fault", completeShares(agents.Faults())) // the flag is there
}

// check reads the flags; those about agents are of no use without --agents.
func (a *simAgents) check(f *pflag.FlagSet, seed int64) error {
	if !a.on {
		var alone []string
		f.Visit(func(x *pflag.Flag) {
			if x.Name != "agents" && strings.HasPrefix(x.Name, "agent") || x.Name == "boot-url" || x.Name == "api-url" {
				alone = append(alone, "--"+x.Name)
			}
		})
		if len(alone) > 0 {
			return fmt.Errorf("%s without --agents: wanted both, or neither", strings.Join(alone, ", "))
		}
		return nil
	}
	var err error
	if a.cfg.Faults, err = shares[agents.Fault]("agent-fault", a.faults); err != nil {
		return err
	}
	a.cfg.Seed = seed
	return a.cfg.Validate()
}

// shares reads a flag like slow=0.1,lossy=0.05. The caller checks names and shares.
func shares[F ~string](flag string, in map[string]string) (map[F]float64, error) {
	out := map[F]float64{}
	for name, text := range in {
		share, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return nil, fmt.Errorf("--%s %s=%s: wanted a share from 0 to 1, like %s=0.05", flag, name, text, name)
		}
		out[F(name)] = share
	}
	return out, nil
}

// completeShares completes the last name of such a flag; the user types the share.
func completeShares[F ~string](names []F) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		last := strings.LastIndexByte(typed, ',') + 1
		var out []string
		for _, f := range names {
			if strings.HasPrefix(string(f), typed[last:]) {
				out = append(out, typed[:last]+string(f)+"=")
			}
		}
		return out, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
}

// writeNodes writes the machines to a file that "baremetal create" takes.
func writeNodes(name string, nodes []sim.EnrollNode) error {
	text, err := json.MarshalIndent(map[string]any{"nodes": nodes}, "", "  ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(name, append(text, '\n'), 0o600); err != nil {
		if p, ok := errors.AsType[*os.PathError](err); ok {
			err = p.Err
		}
		return fmt.Errorf("--nodes-file %s: %w", name, err)
	}
	return nil
}
