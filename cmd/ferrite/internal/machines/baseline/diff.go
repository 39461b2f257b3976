// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	rules "ferrite/node/inventory/baseline"
)

func newDiff(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a, ReadsBMCs: true}
	var refresh, exitCode bool
	c := &cobra.Command{
		Use: "diff [BASELINE]", Short: "Show how nodes differ from their baselines",
		Long: `Compare the last reading of each node with its baseline. A node is different if anything differs, else unknown if something was
not read or is missing, else pending if a change waits for a boot or for the BMC, else equal. "Read" is the age of the oldest reading.`,
		Example: "  ferrite baseline diff\n  ferrite baseline diff c100 --select 'r07*' --refresh\n  ferrite node list --select drift=different",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 {
				return cmdutil.Usagef("wanted at most one baseline; nodes go into --select")
			}
			return nil
		},
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			selector, err := m.Selector(c, nil)
			if err != nil {
				return err
			}
			name := strings.Join(args, "")
			report, err := api.Drift(c.Context(), name, selector)
			var unread error // the other nodes are still shown
			if err == nil && refresh {
				unread = readAgain(c, m, api, selector+" baseline="+cmp.Or(name, "*"))
				report, err = api.Drift(c.Context(), name, selector)
			}
			if err != nil {
				return explain(err, a)
			}
			if err := printReport(c, report, m.Output); err != nil || unread != nil {
				return cmp.Or(err, unread)
			}
			if exitCode {
				return checkEqual(report)
			}
			return nil
		}),
	}
	c.Flags().BoolVar(&refresh, "refresh", false, "read the BMCs first")
	c.Flags().BoolVar(&exitCode, "exit-code", false, "fail unless there are nodes, and all of them are equal")
	m.BindRead(c)
	return c
}

func readAgain(c *cobra.Command, m *batch.Runner, api *client.Client, selector string) error {
	names, _, err := batch.SelectNodes(c.Context(), m.API, selector)
	if err != nil || len(names) == 0 {
		return cmdutil.Explain(err, m.API)
	}
	return m.Read(c, "refresh", names, nil, func(ctx context.Context, name string) ([]batch.Row, []string, error) {
		return nil, nil, api.RefreshHardware(ctx, name)
	})
}

func checkEqual(report client.DriftReport) error {
	switch {
	case slices.ContainsFunc(report.Baselines, func(d client.Drift) bool { return len(d.Findings) > 0 }):
		return errors.New("not all nodes are equal to their baselines")
	case !slices.ContainsFunc(report.Baselines, func(d client.Drift) bool { return total(d) > 0 }):
		return errors.New("no node was compared")
	default:
		return nil
	}
}

func printReport(c *cobra.Command, report client.DriftReport, output string) error {
	out := c.OutOrStdout()
	switch {
	case output != "table":
		return ui.Print(out, report, output)
	case len(report.Baselines) == 0:
		fmt.Fprintln(c.ErrOrStderr(), noBaselines)
		return nil
	}
	for i, d := range report.Baselines {
		if i > 0 {
			fmt.Fprintln(out)
		}
		fmt.Fprintf(out, "%s, %s\n", ui.PaletteFor(out).Paint(ui.Bold, ui.Plain(d.Name)), summary(d))
		if err := printDrift(out, d, time.Now()); err != nil {
			return err
		}
	}
	if report.Uncovered > 0 {
		fmt.Fprintf(c.ErrOrStderr(), "No baseline selects %s: \"ferrite node list --select 'baseline=\"\"'\" shows which.\n", prose.Count(report.Uncovered, "node"))
	}
	return nil
}

func printDrift(out io.Writer, d client.Drift, now time.Time) error {
	rows := d.Findings
	for _, g := range d.States {
		if g.State == string(rules.Equal) && g.Count > 0 {
			rows = append(slices.Clip(rows), client.DriftFinding{DriftGroup: g})
		}
	}
	if len(rows) == 0 {
		return nil
	}
	t := ui.NewTable("State", "What", "Found", "Wanted", "Read", "Count", "Nodes", "Note")
	for _, f := range rows {
		t.Add(cell(f.State), cell(subject(f)), cell(f.Found), cell(f.Wanted), age(f.DriftGroup, now), strconv.Itoa(f.Count), ui.Plain(hostrange.Shorten(f.Nodes, 40)), ui.Plain(f.Note))
	}
	err := t.Print(out)
	if d.Omitted > 0 {
		fmt.Fprintf(out, "%s not shown: narrow the nodes with --select.\n", prose.Count(d.Omitted, "further finding"))
	}
	return err
}

func subject(f client.DriftFinding) string {
	switch {
	case f.Subject != string(rules.OfSetting):
		return f.Name
	case f.Name == "":
		return "settings"
	default:
		return "setting " + f.Name
	}
}

// age says how old the oldest reading of some nodes is.
func age(g client.DriftGroup, now time.Time) string {
	switch d := now.Sub(g.ReadAt); {
	case g.NeverRead == g.Count:
		return "never"
	case g.NeverRead > 0:
		return fmt.Sprintf("%d never", g.NeverRead)
	case d < time.Minute:
		return "just now"
	case d < 2*time.Hour:
		return fmt.Sprintf("%d min ago", d/time.Minute)
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h ago", d/time.Hour)
	default:
		return fmt.Sprintf("%d days ago", d/(24*time.Hour))
	}
}
