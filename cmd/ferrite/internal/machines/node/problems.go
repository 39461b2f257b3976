// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
)

// problemFilter is the flags by which all commands of this group pick problems.
type problemFilter struct {
	api            *cmdutil.API
	pick           batch.Select
	cause          string
	unacknowledged bool
}

func (f *problemFilter) bind(c *cobra.Command) {
	f.pick.Bind(c)
	c.Flags().StringVar(&f.cause, "cause", "", `only causes that contain this text, like "power supply"`)
}

// read returns the problems that the command line picks, and the selector of their nodes.
func (f *problemFilter) read(c *cobra.Command, api *client.Client, targets []string, limit int) (report client.ProblemReport, selector string, err error) {
	if c.Flags().Changed("cause") && strings.TrimSpace(f.cause) == "" { // an unset shell variable must not pick all
		return report, "", cmdutil.Usagef(`--cause is empty: wanted a part of a cause that "ferrite node problems" lists`)
	}
	if selector, err = f.pick.Selector(c, f.api, targets); err != nil {
		return report, "", err
	}
	report, err = api.Problems(c.Context(), client.ProblemQuery{Selector: selector, Limit: limit, Unacknowledged: f.unacknowledged})
	report.Causes = slices.DeleteFunc(report.Causes, func(g client.ProblemCause) bool {
		return !strings.Contains(strings.ToLower(g.Cause), strings.ToLower(strings.TrimSpace(f.cause)))
	})
	return report, selector, cmdutil.Explain(err, f.api)
}

func newProblems(a *cmdutil.API) *cobra.Command {
	f := &problemFilter{api: a}
	var output string
	var details bool
	c := &cobra.Command{
		Use: "problems [TARGETS...]", Short: "List the broken machines by cause", Args: cobra.ArbitraryArgs,
		Long: `List the problems of all nodes or of some, by cause. The table has the critical ones first. No BMC is asked: the conductors keep the list.
With TARGETS, --cause or --details, each problem is shown with its place, serial number, times and the BMC's own text.
A problem ends by itself when its part is well again. Nothing here switches a machine.`,
		Example: "  ferrite node problems\n" +
			"  ferrite node problems --cause 'power supply'\n" +
			"  ferrite node problems acknowledge r07n09 --note 'fan ordered'\n" +
			"  ferrite node list --select 'health=critical state=available'",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			if !slices.Contains([]string{"table", "json", "yaml"}, output) {
				return cmdutil.Usagef("--output is %q: wanted table, json or yaml", output)
			}
			limit := 1 // its owner knows when the newest problem was last seen
			details = details || len(args) > 0 || f.cause != ""
			if details || output != "table" {
				limit = client.MaxProblems
			}
			report, _, err := f.read(c, api, args, limit)
			switch {
			case err != nil:
				return err
			case output != "table":
				return ui.Encode(c.OutOrStdout(), report, output)
			}
			return printProblems(c.OutOrStdout(), c.ErrOrStderr(), report, details)
		}),
	}
	f.bind(c)
	c.Flags().BoolVar(&f.unacknowledged, "unacknowledged", false, "leave out the problems that somebody has acknowledged")
	c.Flags().BoolVar(&details, "details", false, "show each problem, not only each cause")
	c.Flags().StringVarP(&output, "output", "o", "table", "table, json or yaml")
	c.AddCommand(
		newProblemChange(a, "acknowledge", "Acknowledged", "Note that somebody takes care of problems",
			"They stay in the list and count for health, but raise no alert. An acknowledgement ends when its problem becomes worse."),
		newProblemChange(a, "unacknowledge", "No longer acknowledged", "Take back the acknowledgement of problems", "They raise alerts again."),
		newProblemChange(a, "close", "Closed", "End problems that cannot end by themselves",
			`Use it after a repair that only the event log has asked for, or after taking out a part on purpose, which is then no longer
expected. A fault that the BMC still shows is listed again with the next reading.`))
	return c
}

func newProblemChange(a *cmdutil.API, verb, done, short, long string) *cobra.Command {
	f := &problemFilter{api: a}
	var note string
	var yes, dryRun bool
	c := &cobra.Command{
		Use: verb + " [TARGETS...]", Short: short, Long: short + ".\n" + long, Args: cobra.ArbitraryArgs,
		Example: "  ferrite node problems " + verb + " r07n09\n  ferrite node problems " + verb + " --cause 'chassis: open' --select 'r07*'",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			if len(args) == 0 && !batch.Selects(c) && !c.Flags().Changed("cause") {
				return cmdutil.Usagef("no problem is named: wanted nodes, --select or --cause")
			}
			report, selector, err := f.read(c, api, args, 0)
			if err != nil {
				return err
			}
			count, lines := 0, ""
			for _, g := range report.Causes {
				count, lines = count+g.Count, lines+causeLine(g)+"\n"
			}
			switch {
			case count == 0 && f.unacknowledged:
				return errors.New(`no such problem waits for an acknowledgement; to change a note, run "ferrite node problems unacknowledge" first`)
			case count == 0:
				return errors.New(`no problem matches: "ferrite node problems" lists them`)
			case dryRun:
				_, err := fmt.Fprint(c.OutOrStdout(), "would "+verb+":\n"+lines)
				return err
			case count > batch.ManyNodes && !yes:
				if err := cmdutil.Ask(c, lines+"Go on?", fmt.Sprintf("this would %s %d problems", verb, count)); err != nil {
					return err
				}
			}
			for _, g := range report.Causes {
				changed, err := api.ChangeProblems(c.Context(), verb, client.ProblemChoice{Selector: selector, Cause: g.Cause, Until: g.Newest, Note: note, Unacknowledged: f.unacknowledged})
				if err != nil {
					return cmdutil.Explain(err, a)
				}
				fmt.Fprintf(c.OutOrStdout(), "%s, %s: %s\n", done, prose.Count(changed, "problem"), causeLine(g))
			}
			return nil
		}),
	}
	if f.bind(c); verb == "acknowledge" {
		c.Aliases, f.unacknowledged = []string{"ack"}, true // the notes of others stay
		c.Flags().StringVar(&note, "note", "", "what others should know, like a ticket number")
	}
	c.Flags().BoolVar(&dryRun, "dry-run", false, "only show the problems")
	c.Flags().BoolVar(&yes, "yes", false, fmt.Sprintf("do not ask, also for more than %d problems", batch.ManyNodes))
	return c
}

func causeLine(g client.ProblemCause) string {
	return ui.Plain(g.Cause + " on " + shortRange(g.Hosts))
}
