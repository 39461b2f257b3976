// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/config"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/redfish"
)

// New returns the command "ferrite sim".
func New() *cobra.Command {
	cfg := sim.Defaults()
	base := cfg.AddressBase.String()
	var faults, solFaults, bridgeFaults, passwordFaults map[string]string
	var ramdisk simAgents
	var rf simRedfish
	var profile simProfile
	var nodesFile, replayFile string
	var mixed bool
	c := &cobra.Command{
		Use: "sim", Short: "Run simulated BMCs that speak IPMI 2.0 and Redfish", Args: cmdutil.NoArgs,
		Long: `Run simulated BMCs that speak IPMI 2.0 over UDP on loopback.

BMC number i (from 0) answers at address-base + i, all on one UDP socket; its machine is off at first. Which BMCs are
dead is fixed by the seed. Datagrams whose destination is outside 127.0.0.0/8 are dropped.
` + profileHelp + `
With --control, a small HTTP API inspects and changes the BMCs directly. GET / shows totals, and GET /bmcs/3 shows
one BMC with its last 64 commands. PUT /bmcs/3 takes a JSON object with any of these keys:
` + sim.ControlHelp + sim.AccountHelp + `
Faults for --fault and PUT, one per BMC:
` + faultLines(sim.Faults()) + `
Each BMC has a serial console (SOL) with a small shell behind it. --loss, --latency and faults such as lossy and
reordered apply to it too. GET /bmcs/3/console shows its session and what was typed. PUT takes any of
{"fault":"silent", "print":"text", "stolen":true, "reset":true}. Faults for --sol-fault and PUT:
` + faultLines(sim.SOLFaults()) + `
Clients can change the password over IPMI and Redfish. GET /bmcs/3 shows it, and counts the refused logins. With
--forced-change, Redfish allows nothing else until then; a Dell with --user root demands that in its own way.
Faults for --password-fault and PUT:
` + faultLines(sim.PasswordFaults()) + `
With --blades, the machines are blades, that many behind each chassis controller, which has the address. They are on
channel 7 at 0x82, 0x84 and so on. With --dual-bridging, those are transit addresses on channel 0, and each blade is at
0x72 on channel 7. A blade hangs while it is dead. With a fault of --bridge-fault or PUT, its controller:
` + faultLines(sim.BridgeFaults()) + `
With --agents each machine has a disk, and runs an agent when it boots from network or CD. The steps example_sleep,
example_fail, example_reboot and example_install stand for a site's own. GET /bmcs/3/agent shows:
` + agents.LedgerHelp + `
PUT /bmcs/3/agent takes {"drives":[...]} with the keys above, the "mac" of another card, the "serial" of another board,
and {"fault":NAME}. Faults for that and --agent-fault:
` + faultLines(agents.Faults()) + `
` + simRedfishHelp() + `
--nodes-file writes all machines, with their MAC addresses and passwords, for "ferrite node enroll --file" or
"baremetal create": as ipmi nodes, or with --redfish as redfish nodes.` + replayHelp,
		Example: "  ferrite sim --bmcs 50 --control 127.0.0.1:6231\n" +
			"  ipmitool -I lanplus -H 127.1.0.1 -p 6230 -U admin -P password power status\n" +
			"  ferrite sim --bmcs 1000 --fault slow=0.05,lossy=0.05,garbage=0.01 --seed 7\n" +
			"  curl -s -o /dev/null -X PUT http://127.0.0.1:6231/bmcs/0 -d '{\"power\":\"on\"}'",
		RunE: func(c *cobra.Command, _ []string) error {
			a, err := netip.ParseAddr(base)
			if err != nil {
				return cmdutil.Usagef("--address-base is %q: wanted an IPv4 address in 127.0.0.0/8", base)
			}
			cfg.AddressBase = a
			if c.Flags().Changed("replay") {
				return runReplay(c, replayFile, cfg, rf.cfg.Listen)
			}
			if cfg.Faults, err = shares[sim.Fault]("fault", faults); err != nil {
				return cmdutil.Usage(err)
			}
			if cfg.SOLFaults, err = shares[sim.SOLFault]("sol-fault", solFaults); err != nil {
				return cmdutil.Usage(err)
			}
			if cfg.BridgeFaults, err = shares[sim.BridgeFault]("bridge-fault", bridgeFaults); err != nil {
				return cmdutil.Usage(err)
			}
			cfg.PasswordFaults, err = shares[sim.PasswordFault]("password-fault", passwordFaults)
			if err != nil {
				return cmdutil.Usage(err)
			}
			if cfg.Blades > 0 && rf.cfg.Listen != "" {
				return cmdutil.Usagef("--blades with --redfish: wanted one of them, because only IPMI bridges")
			}
			if err := profile.apply(c.Flags(), &cfg, &ramdisk.cfg); err != nil {
				return cmdutil.Usage(err)
			}
			if err := cfg.Validate(); err != nil {
				return cmdutil.Usage(err)
			}
			if err := ramdisk.check(c.Flags(), cfg.Seed); err != nil {
				return cmdutil.Usage(err)
			}
			if mixed {
				cfg.Hardware = sim.MixedHardware
			}
			if err := rf.check(c.Flags()); err != nil {
				return cmdutil.Usage(err)
			}
			return runSim(c, cfg, ramdisk, rf, nodesFile)
		},
	}
	f := c.Flags()
	f.IntVar(&cfg.BMCs, "bmcs", cfg.BMCs, "how many BMCs")
	f.StringVar(&cfg.Listen, "listen", cfg.Listen, "UDP address of the one socket; its host must cover all BMCs")
	f.StringVar(&base, "address-base", base, "address of BMC 0")
	f.StringVar(&cfg.User, "user", cfg.User, "user that may log in")
	f.StringVar(&cfg.Password, "password", cfg.Password, "its password, up to 20 bytes")
	config.DurationFlag(f, &cfg.Latency, "latency", "time until a reply is sent")
	f.Float64Var(&cfg.Jitter, "jitter", cfg.Jitter, "random share of the latency, 0 to 1")
	f.Float64Var(&cfg.Loss, "loss", cfg.Loss, "share of datagrams lost each way, 0 to 1")
	f.Float64Var(&cfg.Dead, "dead", cfg.Dead, "share of BMCs that never answer, 0 to 1")
	f.StringToStringVar(&faults, "fault", nil, "shares of BMCs with a fault each, like slow=0.1,garbage=0.01 (listed above)")
	_ = c.RegisterFlagCompletionFunc("fault", completeShares(sim.Faults())) // the flag is there
	f.StringToStringVar(&solFaults, "sol-fault", nil, "shares of BMCs with a console fault each, like silent=0.5,reset=0.1 (listed above)")
	_ = c.RegisterFlagCompletionFunc("sol-fault", completeShares(sim.SOLFaults()))
	f.StringToStringVar(&passwordFaults, "password-fault", nil, "shares of BMCs that mishandle a new password, like refuses=0.1,delays=0.1 (listed above)")
	_ = c.RegisterFlagCompletionFunc("password-fault", completeShares(sim.PasswordFaults()))
	f.BoolVar(&cfg.ForcedChange, "forced-change", false, "make the BMCs demand a new password before they serve Redfish")
	f.IntVar(&cfg.Blades, "blades", 0, "put this many machines into each chassis, to be reached by IPMI bridging")
	f.BoolVar(&cfg.Dual, "dual-bridging", false, "put a transit controller before each blade")
	f.StringToStringVar(&bridgeFaults, "bridge-fault", nil, "shares of blades with a fault of the way there, like embedded=0.5,absent=0.1 (listed above)")
	_ = c.RegisterFlagCompletionFunc("bridge-fault", completeShares(sim.BridgeFaults()))
	f.BoolVar(&mixed, "mixed-hardware", false, "give the machines different models and firmware versions, switch ports and GPUs")
	f.Int64Var(&cfg.Seed, "seed", cfg.Seed, "seed of all random choices")
	f.StringVar(&cfg.Control, "control", cfg.Control, "loopback address of the control API, none when empty")
	f.StringVar(&nodesFile, "nodes-file", "", "write all machines to this file, for their enrolment")
	f.StringVar(&replayFile, "replay", "", "serve the machine that is recorded in this file")
	profile.register(c)
	ramdisk.register(c)
	rf.register(c)
	return c
}

func runSim(c *cobra.Command, cfg sim.Config, ramdisk simAgents, rf simRedfish, nodesFile string) error {
	fleet, err := sim.New(cfg)
	if err != nil {
		return err
	}
	defer fleet.Close()
	var farm *agents.Farm
	if ramdisk.on {
		if farm, err = agents.New(ramdisk.cfg, fleet); err != nil {
			return err
		}
		defer farm.Close()
	}
	var nodes []sim.EnrollNode
	if nodesFile != "" {
		nodes = fleet.Nodes()
	}
	var web *redfish.Server
	if rf.cfg.Listen != "" {
		if web, err = rf.listen(fleet, nodes); err != nil {
			return err
		}
		defer web.Close()
	}
	if nodesFile != "" {
		if err := writeNodes(nodesFile, nodes); err != nil {
			return err
		}
	}
	first, last := fleet.Addr(0), fleet.Addr(fleet.Len()-1)
	out := c.OutOrStdout()
	fmt.Fprintf(out, "%d BMCs answer at %s to %s, UDP port %d (user %s)\n", fleet.Len(), first.Addr(), last.Addr(), first.Port(), cfg.User)
	if cfg.Blades > 0 {
		fmt.Fprintf(out, "they are blades, up to %d behind each address; --nodes-file writes the keys that lead to them\n", cfg.Blades)
	}
	if web != nil {
		fmt.Fprintf(out, "Redfish at %s/redfish/v1/ and so on\n", web.URL(0))
	}
	if control := fleet.ControlAddr(); control != "" {
		fmt.Fprintf(out, "control API at http://%s/bmcs/0\n", control)
	}
	if farm != nil {
		fmt.Fprintf(out, "agents answer at https://%s/a/0 and so on\n", farm.Addr())
	}
	fmt.Fprintln(out, "Ctrl-C ends them")
	began := time.Now()
	if err := runSimulators(c.Context(), fleet, farm, web); err != nil {
		return err
	}
	s := fleet.Stats()
	fmt.Fprintf(out, "ended after %s: %d datagrams in, %d out, %d commands\n", time.Since(began).Round(time.Second), s.PacketsIn, s.PacketsOut, s.Commands)
	if farm != nil {
		s := farm.Stats()
		fmt.Fprintf(out, "%d agents started: %d heartbeats, %d commands\n", s.Starts, s.Heartbeats, s.Commands)
	}
	return nil
}

// runSimulators answers until ctx ends or one of them fails. farm and web may be nil.
func runSimulators(ctx context.Context, fleet *sim.Fleet, farm *agents.Farm, web *redfish.Server) (err error) {
	all := []func(context.Context) error{fleet.Run}
	if farm != nil {
		all = append(all, farm.Run)
	}
	if web != nil {
		all = append(all, web.Run)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan error)
	for _, run := range all {
		go func() { defer cancel(); ended <- run(ctx) }()
	}
	for range all {
		err = errors.Join(err, <-ended)
	}
	return err
}

// faultLines lists faults and what they do.
func faultLines[F interface {
	~string
	Does() string
}](faults []F) string {
	var b strings.Builder
	widest := 0
	for _, f := range faults {
		widest = max(widest, len(f))
	}
	for _, f := range faults {
		fmt.Fprintf(&b, "  %-*s  %s\n", widest, f, f.Does())
	}
	return b.String()
}
