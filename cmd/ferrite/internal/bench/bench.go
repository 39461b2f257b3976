// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

// New returns the command "ferrite bench".
func New(env *cmdutil.Env) *cobra.Command {
	return cmdutil.Group("bench", "Measure Ferrite against raw limits and other tools",
		`Measure Ferrite against raw limits and other tools, which take turns within one run. All load goes to loopback. Each bench
prints a Markdown table, or JSON with -o json. --out saves it with JSON, a file for benchstat, and plots.

--compare checks the run against saved results: ratios to the raw echo, the tools and the disk, memory, allocations, commits,
takeover time, and the cost of a node in large and small fleets. With both flags, only a run that passes replaces the saved
one. A worse run is saved as "-worse", an incomplete one as "-part".`,
		"  ferrite bench sync --bmcs 1000 --only rounds\n  ferrite bench all --out bench/results",
		newSync(env), newGrowth(env), newAPI(env), newCommit(env), newTakeover(env), newConsole(env), newDeploy(env),
		newIronic(env), newWeight(env), newBadDay(env), newFirstHour(env), newStop(env), newCommands(env), newScale(), newAll(env), newWorker())
}

func newSync(env *cmdutil.Env) *cobra.Command {
	cfg := bench.SyncConfig{}
	f := benchFlags{env: env}
	var against, pacing, protocol string
	c := &cobra.Command{
		Use: "sync", Short: "Power sync of a simulated fleet through a whole conductor", Args: cmdutil.NoArgs,
		Long: `The part "paced" lets a conductor sweep a simulated fleet as in production: every --paced-interval, with the default rate limits
and health checks. It warms up for two intervals, and all its CPU during --paced-for is divided by its readings. That is compared
with a conductor that reads at full speed. From it follows the capacity: how many nodes one conductor on this host can read at
that interval, and which limit comes first. To check it, run that many --bmcs. The output is a summary that ends with a size to
plan with. --out saves the tables, and -o table prints them, as do the flags that ask for a comparison.

The part "rounds" reads the fleet at full speed (--pacing off): through a whole conductor and through the IPMI engine
alone, with kept sessions and with a session for each reading. These take turns with a raw UDP echo (same crypto and
batching), the engine without batching (portable), "ipmipower --stat" (5,000 hosts at a time) and "ipmitool power status"
(200 BMCs). A tool that fails is repeated with fewer BMCs at a time, or left out.

With --protocol redfish, --fleets replaces both parts by a paced sweep of each named fleet. Its BMCs keep idle connections, or close
them after a ninth of the interval, with or without TLS tickets. Closing ones are also read with a bare TLS handshake and GET.
In the fleet "chassis", --bmcs counts systems: 45 share a controller that answers after 2 s, and one in 450 hangs.

--beside adds a conductor of another release, from 0.5.0 on. It runs at the same time as each paced one, and takes turns in IPMI's rounds.

With --dead, conductors then sweep side by side at --interval, to measure the age of the live nodes' power states. With --real,
conductors with bare nodes take part too. The simulator, the echo server and each contender are separate processes.`,
		Example: `  ferrite bench sync --bmcs 50000 --only paced
  ferrite bench sync --protocol redfish --bmcs 15000 --fleets keeping,closing
  ferrite bench sync --bmcs 1000 --rounds 9 --only rounds
  ferrite bench sync --bmcs 50000 --rounds 5 --against echo --dead 0.05,0.2 --out bench/results`,
		PreRunE: func(c *cobra.Command, _ []string) error {
			if err := cmdutil.OneOf("pacing", pacing, "off", "on"); err != nil {
				return err
			}
			if err := cmdutil.OneOf("protocol", protocol, "ipmi", "redfish", "mixed"); err != nil {
				return err
			}
			if err := checkParts(cfg.Parts, bench.SyncParts()); err != nil {
				return err
			}
			cfg.Mixed = protocol == "mixed"
			contenders := bench.Contenders()
			if cfg.Redfish = protocol == "redfish"; cfg.Redfish {
				if contenders = bench.RedfishContenders(); !c.Flags().Changed("against") {
					against = strings.Join(contenders, ",")
				}
			}
			if cfg.Mixed && cfg.Real {
				return cmdutil.Usagef("--real is for --protocol ipmi and redfish, not for mixed")
			}
			if err := checkComparisons(cfg); err != nil {
				return err
			}
			cfg.Paced, cfg.Against = pacing == "on", nil
			for _, v := range cfg.Dead {
				if !(v >= 0) || float64(cfg.BMCs)*(1-v) < 1 {
					return cmdutil.Usagef("--dead is %v: wanted shares from 0 to less than 1, like 0.05,0.2, so that some of the BMCs live", cfg.Dead)
				}
			}
			for name := range strings.SplitSeq(against, ",") {
				if name == "" {
					continue
				}
				if err := cmdutil.OneOf("against", name, contenders...); err != nil {
					return err
				}
				cfg.Against = append(cfg.Against, name)
			}
			return f.check(c, cfg.Bench(), cfg.BMCs)
		},
		RunE: func(c *cobra.Command, _ []string) error {
			announce(c, cfg)
			f.summary = cfg.Summary
			f.brief = !slices.ContainsFunc([]string{"output", "against", "beside", "dead", "fleets", "real"}, c.Flags().Changed)
			return f.run(c, cfg.Bench(), cfg.BMCs, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				return bench.Sync(ctx, cfg)
			})
		},
	}
	f.add(c)
	f.addReal(c, &cfg.Heft)
	c.Flags().IntVar(&cfg.BMCs, "bmcs", 1000, "how many BMCs")
	c.Flags().IntVar(&cfg.Rounds, "rounds", 7, "how many rounds")
	c.Flags().Int64Var(&cfg.Window, "window", 512, "concurrent readings")
	c.Flags().StringVar(&against, "against", "echo,ipmipower", "what to compare with: "+strings.Join(bench.Contenders(), ", "))
	c.Flags().StringVar(&protocol, "protocol", "ipmi", "ipmi; mixed, which sweeps --bmcs of each protocol at --interval, alone and together; or redfish, which is compared with "+strings.Join(bench.RedfishContenders(), ", "))
	c.Flags().StringVar(&pacing, "pacing", "off", "of the rounds: off = full speed; on = with the rate limits for real BMCs, which takes seconds for each 250 BMCs")
	c.Flags().Float64SliceVar(&cfg.Dead, "dead", nil, "measure the age of power states with these shares of dead BMCs, like 0.05,0.2; 0 = none dead")
	c.Flags().DurationVar(&cfg.Interval, "interval", 5*time.Second, "time between readings, with --dead or --protocol mixed")
	c.Flags().StringSliceVar(&cfg.Parts, "only", bench.SyncParts(), "the parts to run; --protocol mixed has none")
	c.Flags().DurationVar(&cfg.PacedInterval, "paced-interval", 45*time.Second, "sync_power_state_interval of the paced sweep")
	c.Flags().DurationVar(&cfg.PacedFor, "paced-for", 90*time.Second, "how long the paced sweep is measured")
	c.Flags().IntVar(&cfg.RateFactor, "rate-factor", 1, "multiplies ipmi.rate, ipmi.subnet_rate and ipmi.handshake_rate in the paced sweep")
	c.Flags().StringSliceVar(&cfg.Fleets, "fleets", nil, "Redfish fleets to sweep: "+strings.Join(bench.RedfishFleets(), ", "))
	c.Flags().StringVar(&cfg.Beside, "beside", "", "binary of another release, which is measured too")
	return c
}

// announce says how long the bench of the power sync will take.
func announce(c *cobra.Command, cfg bench.SyncConfig) {
	length := cfg.Duration()
	text := fmt.Sprintf("about %.0f seconds", length.Round(5*time.Second).Seconds())
	if length >= 2*time.Minute {
		text = fmt.Sprintf("about %.0f minutes", length.Minutes())
	}
	if cfg.Real || cfg.Paced {
		text += ", plus the time that --real or --pacing adds"
	}
	fmt.Fprintf(c.ErrOrStderr(), "This takes %s.\n", text)
}

// checkComparisons checks --fleets, --beside and --rate-factor.
func checkComparisons(cfg bench.SyncConfig) error {
	for _, name := range cfg.Fleets {
		if err := cmdutil.OneOf("fleets", name, bench.RedfishFleets()...); err != nil {
			return err
		}
	}
	pacesIPMI := !cfg.Redfish && !cfg.Mixed && slices.Contains(cfg.Parts, "paced")
	switch {
	case cfg.RateFactor > 1 && (!pacesIPMI || cfg.Beside != ""):
		return cmdutil.Usagef("--rate-factor is for the paced sweep of --protocol ipmi, without --beside")
	case len(cfg.Fleets) > 0 && (!cfg.Redfish || len(cfg.Dead) > 0):
		return cmdutil.Usagef("--fleets is for --protocol redfish without --dead")
	case cfg.Beside != "" && slices.Contains(cfg.Fleets, "chassis"):
		return cmdutil.Usagef("--beside is not for the fleet chassis, which earlier releases lack")
	case cfg.Beside != "" && cfg.Mixed:
		return cmdutil.Usagef("--beside is for --protocol ipmi and redfish, not for mixed")
	}
	return checkBeside(cfg.Beside)
}

func checkBeside(binary string) error {
	if _, err := exec.LookPath(binary); binary != "" && err != nil {
		return cmdutil.Usagef("--beside is %q: wanted the binary of another release: %w", binary, err)
	}
	return nil
}

func newGrowth(env *cmdutil.Env) *cobra.Command {
	cfg := bench.SyncConfig{}
	f := benchFlags{env: env}
	c := &cobra.Command{
		Use: "growth", Short: "What a node costs in fleets of several sizes", Args: cmdutil.NoArgs,
		Long: `Sets up fleets of several sizes at once, and reads them in turns at full speed. Reports CPU per reading and memory per node
for the whole conductor, the engine alone, and the raw echo. Needs about 15 KB of memory for each node of all fleets, and
5 KB for each simulated BMC. Sizes that do not fit into memory are skipped and named.`,
		Example: "  ferrite bench growth --sizes 1000,10000,100000 --out bench/results",
		PreRunE: func(c *cobra.Command, _ []string) error { return f.check(c, "growth", bench.AnySize) },
		RunE: func(c *cobra.Command, _ []string) error {
			slices.Sort(cfg.Sizes)
			return f.run(c, "growth", bench.AnySize, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				return bench.Growth(ctx, cfg)
			})
		},
	}
	f.add(c)
	c.Flags().IntSliceVar(&cfg.Sizes, "sizes", []int{1000, 5000, 10_000, 20_000, 50_000, 100_000}, "sizes of the fleets")
	c.Flags().IntVar(&cfg.Rounds, "rounds", 7, "how many rounds")
	c.Flags().Int64Var(&cfg.Window, "window", 512, "concurrent readings")
	return c
}

func newCommit(env *cmdutil.Env) *cobra.Command {
	cfg := bench.CommitConfig{}
	f := benchFlags{env: env}
	c := &cobra.Command{
		Use: "commit", Short: "Commits per second of the log, and what a call to another conductor costs", Args: cmdutil.NoArgs,
		Long: `Writes nodes of 3 KB with one event each, from many writers, into logs of one, three and five voters that speak over loopback
TCP, at the leader and at a follower; and calls another process as conductors call each other. --dir puts the logs on a disk.`,
		Example: "  ferrite bench commit --rounds 3 --dir /var/tmp",
		PreRunE: func(c *cobra.Command, _ []string) error { return f.check(c, "commit", 0) },
		RunE: func(c *cobra.Command, _ []string) error {
			return f.run(c, "commit", 0, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				return bench.Commit(ctx, cfg)
			})
		},
	}
	f.add(c)
	c.Flags().IntVar(&cfg.Rounds, "rounds", 3, "how many rounds")
	c.Flags().IntVar(&cfg.Writers, "writers", 64, "concurrent writers")
	c.Flags().IntSliceVar(&cfg.Voters, "voters", []int{1, 3, 5}, "numbers of voters to measure")
	c.Flags().DurationVar(&cfg.For, "for", 2*time.Second, "how long each turn lasts")
	c.Flags().IntVar(&cfg.Calls, "calls", 4000, "calls to the other process in a turn")
	c.Flags().StringVar(&f.disk, "dir", "", "folder on the disk to measure (default: the system's temporary folder)")
	return c
}

func newTakeover(env *cmdutil.Env) *cobra.Command {
	cfg := bench.TakeoverConfig{}
	f := benchFlags{env: env}
	c := &cobra.Command{
		Use: "takeover", Short: "Takeover time after kill -9 of one of three conductors", Args: cmdutil.NoArgs,
		Long: `Starts three conductor processes on separate loopback addresses, and kills one with SIGKILL: first a follower, then the
leader. Measures the time until the others notice, until each lost node accepts a write, and until all are back in the power
sync and read from their BMCs. Also reports the longest time that a reader gets no answer.`,
		Example: "  ferrite bench takeover --bmcs 10000 --rounds 3 --out bench/results",
		PreRunE: func(c *cobra.Command, _ []string) error { return f.checkTakeover(c, cfg.Name("takeover"), cfg) },
		RunE: func(c *cobra.Command, _ []string) error {
			return f.run(c, cfg.Name("takeover"), cfg.Nodes, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				return bench.Takeover(ctx, cfg)
			})
		},
	}
	f.add(c)
	f.addReal(c, &cfg.Heft)
	takeoverFlags(c, &cfg)
	return c
}

func newConsole(env *cmdutil.Env) *cobra.Command {
	cfg := bench.ConsoleConfig{}
	f := benchFlags{env: env}
	c := &cobra.Command{
		Use: "console", Short: "Serial consoles: memory, latency, viewers, and kill -9", Args: cmdutil.NoArgs,
		Long: `Starts three conductors as "ferrite bench takeover" does, opens --consoles serial consoles, kills a conductor and measures when
all are open again. Then one conductor carries a console on each of --bmcs nodes: while 1 % of the machines print, while one
prints for many viewers, and while all are idle. ipmitool and ipmiconsole take turns with it if they are installed.`,
		Example: "  ferrite bench console --bmcs 10000 --consoles 6000 --rounds 1",
		PreRunE: func(c *cobra.Command, _ []string) error {
			if err := f.checkTakeover(c, "console", cfg.TakeoverConfig); err != nil {
				return err
			}
			if cfg.Consoles > cfg.Nodes {
				return cmdutil.Usagef("--consoles is %d: wanted 1 to --bmcs, which is %d", cfg.Consoles, cfg.Nodes)
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return f.run(c, "console", cfg.Nodes, func(ctx context.Context, at place, p bench.Progress) (*bench.Report, error) {
				cfg.Self, cfg.Dir, cfg.Progress = at.self, at.dir, p
				return bench.Console(ctx, cfg)
			})
		},
	}
	f.add(c)
	takeoverFlags(c, &cfg.TakeoverConfig)
	c.Flags().IntVar(&cfg.Consoles, "consoles", 500, "how many of the nodes have a console when a conductor is killed")
	c.Flags().BoolVar(&cfg.SSH, "ssh", false, "use Redfish nodes, with consoles over SSH through a vendor's shell")
	c.Flags().IntVar(&cfg.Viewers, "viewers", 500, "how many viewers share one console")
	c.Flags().DurationVar(&cfg.For, "for", 10*time.Second, "length of one measurement")
	return c
}

// leastTakeover is the smallest fleet in which each of three conductors is sure to own nodes.
const leastTakeover = 100

func checkShares(nodes int) error {
	if nodes < leastTakeover {
		return cmdutil.Usagef("--bmcs is %d: wanted %d or more, so that each of three conductors has a share of the nodes", nodes, leastTakeover)
	}
	return nil
}

func (f *benchFlags) checkTakeover(c *cobra.Command, what string, cfg bench.TakeoverConfig) error {
	if err := checkCounts(c.Flags()); err != nil {
		return err
	}
	if err := checkShares(cfg.Nodes); err != nil {
		return err
	}
	if err := cmdutil.OneOf("profile", cfg.Profile, "fast", "mid", "lan"); err != nil {
		return err
	}
	return f.check(c, what, cfg.Nodes)
}

func takeoverFlags(c *cobra.Command, cfg *bench.TakeoverConfig) {
	c.Flags().IntVar(&cfg.Nodes, "bmcs", 3000, "how many nodes, 100 or more")
	c.Flags().IntVar(&cfg.Rounds, "rounds", 3, "how many rounds, of two kills each")
	c.Flags().IntVar(&cfg.Sample, "sample", 200, "lost nodes that are written to")
	c.Flags().DurationVar(&cfg.Interval, "interval", 10*time.Second, "sync_power_state_interval")
	c.Flags().StringVar(&cfg.Profile, "profile", "fast", "gossip profile: fast, mid, lan")
}

// newWorker returns the command that benchmarks run as child processes.
func newWorker() *cobra.Command {
	return &cobra.Command{
		Use: "worker", Short: "One contender of a bench", Args: cmdutil.NoArgs, Hidden: true,
		Long:    "Run one contender of a bench. It reads commands from standard input and exits at its end.",
		Example: "  (started by the benches)",
		RunE: func(c *cobra.Command, _ []string) error {
			signal.Ignore(syscall.SIGPIPE) // when the bench is gone there is still a folder to remove
			return bench.Work(c.Context(), c.InOrStdin(), c.OutOrStdout())
		},
	}
}
