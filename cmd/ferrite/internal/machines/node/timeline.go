// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/wording"
)

func newTimeline(a *cmdutil.API) *cobra.Command {
	var q client.TimelineQuery
	var age time.Duration
	m := &batch.Runner{API: a}
	c := &cobra.Command{
		Use: "timeline TARGETS...", Short: "Show what happened to nodes, and who asked for it",
		Long: `Show a node's requests, operations, state changes, BMC errors, takeovers and history in order, oldest first.

Everything that a request caused carries its ID, which is also in the audit log and in notifications. The table shows the
beginning of the ID, which is enough for --request. It words steps and requests for people; json and yaml have their identifiers.` + severalHelp,
		Example: "  ferrite node timeline r07n09 --since 2h\n" +
			"  ferrite node timeline r07n09 --kind bmc,takeover\n" +
			"  ferrite node timeline r07n09 --request req-5f0c2b1e -o json",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			if age != 0 {
				q.Since = time.Now().Add(-age.Abs())
			}
			names, err := m.Nodes(c, args)
			if err != nil {
				return err
			} else if !batch.NamesOne(c, args) {
				return m.Read(c, "timeline", names, timelineColumns, func(ctx context.Context, name string) (rows []batch.Row, _ []string, _ error) {
					events, err := readTimeline(ctx, api, name, q)
					for _, e := range events {
						rows = append(rows, batch.Row{Value: e, Cells: timelineCells(e)})
					}
					return rows, nil, cmdutil.Explain(err, a)
				})
			}
			switch events, err := readTimeline(c.Context(), api, args[0], q); {
			case err != nil:
				return cmdutil.Explain(err, a)
			case m.Output != "table":
				return ui.Print(c.OutOrStdout(), events, m.Output)
			default:
				return printTimeline(c.OutOrStdout(), events)
			}
		}),
	}
	f := c.Flags()
	f.Var((*cmdutil.Age)(&age), "since", "only events newer than this, like 90m or 2d")
	f.StringVar(&q.RequestID, "request", "", "only events of the request whose ID begins with this")
	f.StringSliceVar(&q.Kinds, "kind", nil, "only these kinds: request, operation, provision, power, maintenance, bmc, takeover, history")
	f.IntVar(&q.Limit, "limit", 0, "only this many of the newest events")
	m.BindRead(c)
	return c
}

// readTimeline drops the conductor's words for people: -o json is for programs, and the table has its own.
func readTimeline(ctx context.Context, api *client.Client, name string, q client.TimelineQuery) ([]client.TimelineEvent, error) {
	events, err := api.Timeline(ctx, name, q)
	for i := range events {
		events[i].Message, events[i].Step = "", ""
	}
	return events, err
}

var timelineColumns = []string{"Time (UTC)", "Request", "Conductor", "Kind", "Event"}

func timelineCells(e client.TimelineEvent) []string {
	text := ui.Plain(timelineText(e))
	if e.Failed {
		text = "error: " + text
	}
	return []string{e.Time.UTC().Format("2006-01-02 15:04:05.000"), fmt.Sprintf("%.12s", cmp.Or(e.RequestID, "-")), ui.Plain(e.Conductor), e.Kind, text}
}

func printTimeline(out io.Writer, events []client.TimelineEvent) error {
	row := func(cells []string) (all []any) {
		for _, cell := range cells {
			all = append(all, cell)
		}
		return all
	}
	w, colour := ui.NewTable(row(timelineColumns)...), ui.PaletteFor(out)
	for _, e := range events {
		cells := timelineCells(e)
		if last := len(cells) - 1; e.Failed {
			cells[last] = colour.Paint(ui.Red, cells[last])
		}
		w.Add(row(cells)...)
	}
	return w.Print(out)
}

func timelineText(e client.TimelineEvent) string {
	var parts []string
	unset := "none"
	if e.Kind == "power" {
		unset = "unknown"
	}
	if e.From != "" || e.To != "" {
		parts = append(parts, cmp.Or(e.From, unset)+" → "+cmp.Or(e.To, unset))
	}
	if e.Text != "" {
		parts = append(parts, wording.Event(e.Kind, e.Text))
	}
	if e.Kind == "request" && e.User != "" {
		parts = append(parts, "by "+e.User)
	}
	if e.Job != "" {
		parts = append(parts, "job "+e.Job)
	}
	return strings.Join(parts, ", ")
}
