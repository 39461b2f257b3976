// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/bench"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

// newScale extrapolates from the measured costs.
func newScale() *cobra.Command {
	from, d, p := "bench/results", bench.DefaultDemand(), bench.DefaultPlan()
	memory := p.Memory / 1e9
	c := &cobra.Command{
		Use: "scale", Short: "Compute the limits of a cluster from saved results", Args: cmdutil.NoArgs,
		Long: `Computes from the saved results what a fleet needs that is split into cells (independent clusters), and at which
cell size each resource runs out. Simulates a day with a wave of commands and a lost conductor. Nothing is measured.`,
		Example: "  ferrite bench scale --from bench/results\n  ferrite bench scale --nodes 200000 --cell 20000 --conductors 5 --interval 2m",
		PreRunE: func(c *cobra.Command, _ []string) error {
			if err := checkCounts(c.Flags()); err != nil {
				return err
			}
			for _, x := range []struct {
				flag        string
				v, from, to float64
				want        string
			}{
				{"memory", memory, 1e-3, 1e6, "GB, more than 0"}, {"writes", d.Writes, 0, 1e6, "0 or more"}, {"wave", d.Wave, 0, 1, "a share from 0 to 1"},
			} {
				if !(x.v >= x.from && x.v <= x.to) {
					return cmdutil.Usagef("--%s is %g: wanted %s", x.flag, x.v, x.want)
				}
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error {
			costs, err := bench.Measured(from)
			if err != nil {
				return err
			}
			p.Memory = memory * 1e9
			fmt.Fprint(c.OutOrStdout(), bench.Scale(costs, d, p))
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&from, "from", from, "folder of saved results")
	f.IntVar(&p.Nodes, "nodes", p.Nodes, "nodes of the whole fleet")
	f.IntVar(&p.Cell, "cell", p.Cell, "nodes of a cell")
	f.IntVar(&p.Conductors, "conductors", p.Conductors, "conductors of a cell")
	f.Float64Var(&memory, "memory", memory, "memory of a conductor in GB")
	f.DurationVar(&d.Interval, "interval", d.Interval, "sync_power_state_interval")
	f.Float64Var(&d.Writes, "writes", d.Writes, "commits per node and day")
	f.Float64Var(&d.Wave, "wave", d.Wave, "share of the nodes that are commanded at once")
	return c
}

// newAll runs all benchmarks with the parameters of the saved results.
func newAll(env *cmdutil.Env) *cobra.Command {
	f := benchFlags{env: env}
	var other overrides
	c := &cobra.Command{
		Use: "all", Short: "Run all benches with the sizes of the saved results", Args: cmdutil.NoArgs,
		Long: `Runs all benches but weight, bad-day, first-hour, stop, commands and ironic with the sizes of the saved results, in up to an
hour and 6 GB of memory. --quick uses small fleets and few rounds as a smoke test; its results are named "-quick" and compared only with each other.
--bmcs sets one size for sync (with 5 % and 20 % dead), api, takeover and console (at least 100 for the last two); growth
uses a hundredth, a tenth and all of it, and commit ignores it. --rounds applies to all benches, --against to sync.
All flags are checked before the first bench starts. A failed bench does not stop the others.`,
		Example: "  ferrite bench all --out bench/results\n  ferrite bench all --quick\n  ferrite bench all --bmcs 2000 --rounds 3 --against echo",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := f.check(c, "", bench.AnySize); err != nil {
				return err
			}
			rows := benchRows(f.quick, other)
			for i, args := range rows {
				for _, x := range [][2]string{{"--out", f.out}, {"--compare", f.compare}, {"--output", f.output}} {
					if x[1] != "" {
						args = append(args, x[0], x[1])
					}
				}
				if f.quick {
					args = append(args, "--quick")
				}
				if rows[i] = args; checkArgs(env, args) != nil {
					return checkArgs(env, args)
				}
			}
			var bad []error
			for _, args := range rows {
				fmt.Fprintln(c.ErrOrStderr(), "ferrite bench", strings.Join(args, " "))
				one := New(env)
				one.SetArgs(args)
				one.SetOut(c.OutOrStdout())
				one.SetErr(c.ErrOrStderr())
				one.SilenceUsage, one.SilenceErrors = true, true
				if err := one.ExecuteContext(c.Context()); err != nil {
					bad = append(bad, err)
				}
				if c.Context().Err() != nil {
					break
				}
			}
			return errors.Join(bad...)
		},
	}
	f.add(c)
	c.Flags().IntVar(&other.bmcs, "bmcs", 1000, "one size for all benches (default the sizes of the saved results)")
	c.Flags().IntVar(&other.rounds, "rounds", 7, "rounds of each bench (default as in the saved results)")
	c.Flags().StringVar(&other.against, "against", strings.Join(bench.Contenders(), ","), "what sync is compared with")
	for _, name := range []string{"bmcs", "rounds"} {
		c.Flags().Lookup(name).DefValue = "0" // the help text describes the default
	}
	c.PreRun = func(c *cobra.Command, _ []string) {
		other.isBMCs, other.isRounds, other.isAgainst = c.Flags().Changed("bmcs"), c.Flags().Changed("rounds"), c.Flags().Changed("against")
	}
	quick := c.Flags().Lookup("quick")
	quick.Usage, quick.Hidden = "small fleets and few rounds", false
	return c
}

// checkArgs validates a benchmark's flags without running it.
func checkArgs(env *cmdutil.Env, args []string) error {
	c, rest, err := New(env).Find(args)
	if err == nil {
		err = c.ParseFlags(rest)
	}
	if err == nil && c.PreRunE != nil {
		err = c.PreRunE(c, nil)
	}
	if err != nil {
		return fmt.Errorf("bench %s: %w", args[0], err)
	}
	return nil
}

// overrides holds the parameters in which "bench all" deviates from the saved results.
type overrides struct {
	bmcs, rounds                int
	against                     string
	isBMCs, isRounds, isAgainst bool
}

// benchRows are the command lines of all benches.
func benchRows(quick bool, other overrides) (rows [][]string) {
	table := allBenches
	if quick {
		table = quickBenches
	}
	seen := map[string]bool{}
	for _, row := range table {
		args := strings.Fields(row)
		what := args[0]
		if other.isBMCs {
			if seen[what] { // one size, so once
				continue
			}
			n := other.bmcs
			switch what {
			case "sync":
				args = with(with(args, "--bmcs", n), "--dead", "0.05,0.2")
			case "growth":
				sizes := slices.Compact([]int{max(1, n/100), max(1, n/10), n})
				args = with(args, "--sizes", strings.Trim(strings.ReplaceAll(fmt.Sprint(sizes), " ", ","), "[]"))
			case "takeover":
				args = with(args, "--bmcs", max(n, leastTakeover))
			case "console":
				args = with(with(args, "--bmcs", max(n, leastTakeover)), "--consoles", min(500, max(n, leastTakeover)))
			case "api", "deploy":
				args = with(args, "--bmcs", n)
			}
		}
		if other.isRounds {
			args = with(args, "--rounds", other.rounds)
		}
		if other.isAgainst && what == "sync" {
			args = with(args, "--against", other.against)
		}
		seen[what] = true
		rows = append(rows, args)
	}
	return rows
}

// with gives a flag another value.
func with(args []string, flag string, v any) []string {
	if i := slices.Index(args, flag); i >= 0 {
		args[i+1] = fmt.Sprint(v)
		return args
	}
	return append(args, flag, fmt.Sprint(v))
}

var (
	allBenches = []string{
		"sync --bmcs 1000 --rounds 9 --against echo,portable,ipmipower,ipmitool",
		"sync --bmcs 10000 --rounds 7 --against echo,portable,ipmipower,ipmitool --dead 0.05,0.2 --only rounds",
		"sync --bmcs 50000 --rounds 7 --against echo,portable,ipmipower,ipmitool --dead 0 --interval 2s",
		"growth --rounds 7",
		"api", "api --bmcs 50000 --clients 64 --watchers 5000", "api --deployed", "commit",
		"takeover --bmcs 3000", "takeover --bmcs 10000", "takeover --bmcs 50000 --rounds 2", "console",
		"deploy --bmcs 100", "deploy --bmcs 1000",
	}
	quickBenches = []string{
		"sync --bmcs 200 --rounds 2 --against echo,portable --dead 0.05 --interval 1s --paced-interval 5s --paced-for 2s",
		"growth --sizes 100,200 --rounds 2", "api --rounds 1 --for 200ms",
		"commit --rounds 1 --for 200ms --calls 640", "takeover --bmcs 100 --rounds 1 --sample 20 --interval 1s",
		"console --bmcs 100 --consoles 30 --rounds 1 --for 500ms --viewers 20 --sample 20 --interval 1s", "deploy --bmcs 10 --rounds 1",
	}
)
