// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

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
	"ferrite/internal/text/prose"
	"ferrite/internal/text/wording"
)

func newOwners(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	var summary bool
	c := &cobra.Command{
		Use: "owners [NODE]", Short: "Show node counts by conductor, or the owners of nodes",
		Annotations: map[string]string{cmdutil.CompleteAs: "TARGETS..."},
		Long: `Show how many nodes each conductor has. For one node, show which conductor it belongs to and why, which one wrote it last
and in which epoch, and its running operation. A host range, several names or --select gives a row for each node, and json and
yaml are then one list.

A node moves without a write, and its record names the new owner only after the next write. So it is normal that "belongs"
and "in the record" differ after a membership change.`,
		Example: "  ferrite cluster owners\n" +
			"  ferrite cluster owners --summary -o json\n" +
			"  ferrite cluster owners r07n09\n" +
			"  ferrite cluster owners 'r07n[01-20]'",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			out := c.OutOrStdout()
			if err := m.Check(); err != nil {
				return err
			}
			switch hasNodes := len(args) > 0 || batch.Selects(c); {
			case hasNodes && summary:
				return cmdutil.Usagef("%s: wanted nodes or --summary, found both", c.CommandPath())
			case hasNodes && !batch.NamesOne(c, args):
				return listOwners(c, m, api, args)
			case hasNodes:
				o, err := api.Owner(c.Context(), args[0])
				if err != nil {
					return cmdutil.Explain(err, a)
				}
				if m.Output != "table" {
					return ui.PrintRaw(out, o.Raw, m.Output)
				}
				return printOwner(out, o)
			}
			o, err := api.Owners(c.Context())
			if err != nil {
				return cmdutil.Explain(err, a)
			}
			if m.Output != "table" {
				return ui.PrintRaw(out, o.Raw, m.Output)
			}
			return printOwners(out, o)
		}),
	}
	m.BindRead(c)
	c.Flags().BoolVar(&summary, "summary", false, "show the counts (the default without NODE)")
	return c
}

func listOwners(c *cobra.Command, m *batch.Runner, api *client.Client, targets []string) error {
	names, err := m.Nodes(c, targets)
	if err != nil {
		return err
	}
	read := func(ctx context.Context, name string) ([]batch.Row, []string, error) {
		o, err := api.Owner(ctx, name)
		if err != nil {
			return nil, nil, cmdutil.Explain(err, m.API)
		}
		return []batch.Row{{Value: o.Raw, Cells: []string{cmp.Or(o.Placed, "none"), cmp.Or(o.Owner, "nobody yet"), operationOf(o)}}}, nil, nil
	}
	return m.Read(c, "owners", names, []string{"Conductor", "In the record", "Operation"}, read)
}

func operationOf(o *client.NodeOwner) string {
	x := o.Operation
	if x == nil {
		return "none"
	}
	text := wording.Operation(cmp.Or(x.Target, x.Verb)) + ", " + wording.Phase(x.Phase) + ", on " + x.Conductor
	if x.Since != nil {
		text += " since " + x.Since.UTC().Format(time.RFC3339)
	}
	return text
}

func printOwners(out io.Writer, o *client.Owners) error {
	w := ui.NewTable("Conductor", "Alive", "Nodes", "In the record", "Operations")
	for _, r := range o.Conductors {
		w.Add(ui.Plain(r.Conductor), map[bool]string{true: "True", false: "False"}[r.Alive], r.Placed, r.Recorded, r.Operations)
	}
	b := w.Render() + fmt.Sprintf("\n\n%s: %d written last by the conductor that has them, %d by another one, %d by one that is gone, %d by nobody; %s under way.\n",
		capital(prose.Count(o.Nodes, "node")), o.Recorded.Here, o.Recorded.Other, o.Recorded.Gone, o.Recorded.Nobody, prose.Count(o.Recorded.Pending, "operation"))
	if o.Unserved > 0 {
		b += fmt.Sprintf("%s that no conductor manages: \"ferrite cluster members\" says why.\n", prose.Count(o.Unserved, "node"))
	}
	_, err := io.WriteString(out, b)
	return err
}

func printOwner(out io.Writer, o *client.NodeOwner) error {
	w := ui.NewTable("Field", "Value")
	alive := "that process lives"
	if !o.Alive {
		alive = "that process has ended"
	}
	rows := [][2]string{
		{"Node", strings.TrimSpace(o.Node + " " + o.Name)},
		{"Conductor", cmp.Or(o.Placed, "none")},
		{"Why", o.Why},
		{"Group", cmp.Or(o.Group, "(none)")},
		{"Placed by", o.Key},
		{"In the record", "nobody yet"},
		{"Operation", operationOf(o)},
	}
	if o.Owner != "" {
		rows[5][1] = fmt.Sprintf("%s, incarnation %s, epoch %d; %s", o.Owner, o.Incarnation, o.Epoch, alive)
	}
	for _, r := range rows {
		w.Add(r[0], ui.Plain(r[1]))
	}
	return w.Print(out)
}
