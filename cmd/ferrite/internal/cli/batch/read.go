// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/node/inventory/pace"
)

// recordsAtOnce is the window for what the conductor answers by itself, which more requests would not speed up.
const recordsAtOnce = 16

// readTimeout is how long a conductor allows a reading, which may have to wait for its turn.
const readTimeout = 15 * time.Minute

// Row is one item read from a node, as a machine-readable value and as table cells.
type Row struct {
	Value any
	Cells []string
}

// BindRead adds the flags of commands that read each of their nodes.
func (m *Runner) BindRead(c *cobra.Command) {
	f := c.Flags()
	f.StringVarP(&m.Output, "output", "o", "table", "table, json or yaml")
	f.DurationVar(&m.timeout, "timeout", readTimeout, "longest time for each node, 0 = no limit")
	m.bindFanout(c)
	m.job.Select.Bind(c)
}

// Read reads from every node and prints the results in the order in which the nodes were named. It reports unreadable items and failed
// nodes on standard error. Without columns it prints only those.
func (m *Runner) Read(c *cobra.Command, what string, names, columns []string, read func(ctx context.Context, name string) ([]Row, []string, error)) error {
	names = m.inReadingOrder(c, names)
	return m.gather(c, what, names, read, func(all [][]Row) error {
		if columns == nil {
			return nil
		}
		return m.show(c, names, columns, all)
	})
}

// ReadDocuments is Read for a document of each node, which is more than rows of one table. page prints one below its node's name.
func ReadDocuments[T any](m *Runner, c *cobra.Command, what string, names []string, read func(ctx context.Context, name string) (T, []string, error), page func(io.Writer, T) error) error {
	rows := func(ctx context.Context, name string) ([]Row, []string, error) {
		document, missing, err := read(ctx, name)
		if err != nil {
			return nil, nil, cmdutil.Explain(err, m.API)
		}
		return []Row{{Value: document}}, missing, nil
	}
	names = m.inReadingOrder(c, names)
	return m.gather(c, what, names, rows, func(all [][]Row) error {
		if m.Output != "table" {
			return m.show(c, names, nil, all)
		}
		out, gap := c.OutOrStdout(), ""
		for i, found := range all {
			for _, r := range found {
				fmt.Fprintf(out, "%s%s\n", gap, ui.PaletteFor(out).Paint(ui.Bold, "== "+ui.Plain(names[i])+" =="))
				if err := page(out, r.Value.(T)); err != nil {
					return err
				}
				gap = "\n"
			}
		}
		return nil
	})
}

// inReadingOrder sorts the nodes of a selector for a table, n2 before n10. Named nodes and the output for programs keep their order.
func (m *Runner) inReadingOrder(c *cobra.Command, names []string) []string {
	if m.Output != "table" || c.Flags().NArg() > 0 {
		return names
	}
	return slices.SortedFunc(slices.Values(names), hostrange.Compare)
}

func (m *Runner) gather(c *cobra.Command, what string, names []string, read func(ctx context.Context, name string) ([]Row, []string, error), show func([][]Row) error) error {
	meter := m.newMeter(c, what, len(names))
	all, missing := make([][]Row, len(names)), make([][]string, len(names))
	results, errs := newOutcomes(), make([]error, len(names))
	indexOf := make(map[string]int, len(names))
	for i, name := range names {
		indexOf[name] = i
	}
	p := pace.Chosen(m.job.fanout, 0, recordsAtOnce)
	if m.ReadsBMCs && m.job.fanout == 0 {
		p = pace.LongReadings()
	}
	never := func([]string) bool { return false } // after an interrupt, each node fails at once
	m.each(c.Context(), p, names, never, func(name string, turn *pace.Turn) {
		i := indexOf[name]
		turn.Begin(c.Context())
		meter.begin()
		_, errs[i] = m.one(c.Context(), name, func(ctx context.Context, name string) (_ string, err error) {
			all[i], missing[i], err = read(ctx, name)
			if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
				err = fmt.Errorf("no answer within %s; repeat the command with a longer --timeout", m.timeout)
			}
			return "", err
		})
		if errs[i] != nil {
			results.add(name, "", errs[i])
		}
		meter.end(errs[i])
	})
	meter.Finish()
	if len(names) > 1 || errs[0] == nil {
		if err := show(all); err != nil {
			return err
		}
	}
	for i, name := range names {
		for _, what := range missing[i] {
			_, _ = fmt.Fprintf(c.ErrOrStderr(), "%s: missing: %s\n", ui.Plain(name), ui.Plain(what))
		}
	}
	restoreSingleReasons(results.ends, results.whole)
	if results.failed == 0 {
		return nil
	}
	if len(names) == 1 {
		return fmt.Errorf("%s of %s: %w", what, ui.Plain(names[0]), errs[0])
	}
	results.ends = m.examine(c.Context(), results.errs).reword(results.ends)
	told := make([]string, 0, len(results.ends))
	for reason, who := range results.ends {
		told = append(told, fmt.Sprintf("%s: %s", hostrange.Fold(who), strings.TrimPrefix(reason, failure)))
	}
	slices.Sort(told)
	return fmt.Errorf("%s failed for %d of %d nodes: %s", what, results.failed, len(names), strings.Join(told, "; "))
}

// show prints rows; a table of one node does not repeat its name.
func (m *Runner) show(c *cobra.Command, names, columns []string, all [][]Row) error {
	if m.Output != "table" {
		w := ui.NewSeries(c.OutOrStdout(), m.Output)
		for i, rows := range all {
			for _, r := range rows {
				o := map[string]any{}
				b, err := json.Marshal(r.Value)
				if err == nil {
					err = ui.DecodeJSON(b, &o)
				}
				if err != nil {
					return err
				}
				o["node"] = names[i]
				if err := w.Add(o); err != nil {
					return err
				}
			}
		}
		return w.End()
	}
	row := func(node string, cells []string) (out []any) {
		if len(names) > 1 {
			out = append(out, ui.Plain(node))
		}
		for _, s := range cells {
			out = append(out, ui.Plain(s))
		}
		return out
	}
	w := ui.NewTable(row("Node", columns)...)
	for i, rows := range all {
		for _, r := range rows {
			w.Add(row(names[i], r.Cells)...)
		}
	}
	return w.Print(c.OutOrStdout())
}
