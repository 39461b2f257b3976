// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/internal/cli/ui"
	"ferrite/internal/hostrange"
)

// Row is one item read from a node, as a machine-readable value and as table cells.
type Row struct {
	Value any
	Cells []string
}

// BindRead adds the flags of commands that query BMCs.
func (m *Runner) BindRead(c *cobra.Command) {
	f := c.Flags()
	f.StringVarP(&m.Output, "output", "o", "table", "table, json or yaml")
	f.DurationVar(&m.Timeout, "timeout", 2*time.Minute, "longest time for each node, 0 = no limit")
	f.IntVar(&m.Fanout, "fanout", 16, "how many nodes at once")
}

// Open expands the targets and opens the API.
func (m *Runner) Open(args []string) ([]string, *client.Client, error) {
	if err := m.Check(); err != nil {
		return nil, nil, err
	}
	names, err := Targets(args)
	if err != nil {
		return nil, nil, err
	}
	api, err := m.API.Client()
	return names, api, err
}

// Read reads from every node and prints the results in the order in which the nodes were named. It reports unreadable items and failed
// nodes on standard error.
func (m *Runner) Read(c *cobra.Command, what string, names, columns []string, read func(ctx context.Context, name string) ([]Row, []string, error)) error {
	step, finish := Progress(c, what, len(names))
	all, missing := make([][]Row, len(names)), make([][]string, len(names))
	errs := make([]error, len(names))
	jobs := make(chan int)
	var wg sync.WaitGroup
	for range min(m.Fanout, len(names)) {
		wg.Go(func() {
			for i := range jobs {
				_, errs[i] = m.one(c.Context(), names[i], func(ctx context.Context, name string) (_ string, err error) {
					all[i], missing[i], err = read(ctx, name)
					return "", err
				})
				step()
			}
		})
	}
	for i := range names {
		jobs <- i
	}
	close(jobs)
	wg.Wait()
	finish()
	if len(names) > 1 || errs[0] == nil {
		if err := m.show(c, names, columns, all); err != nil {
			return err
		}
	}
	for i, name := range names {
		for _, what := range missing[i] {
			_, _ = fmt.Fprintf(c.ErrOrStderr(), "%s: missing: %s\n", ui.Plain(name), ui.Plain(what))
		}
	}
	failed, reasons, whole := 0, map[string][]string{}, map[string]string{}
	for i, err := range errs {
		if err != nil {
			failed++
			reason := nodeReason(err, names[i])
			reasons[reason], whole[reason] = append(reasons[reason], names[i]), wholeReason(err, names[i])
		}
	}
	restoreSingleReasons(reasons, whole)
	if failed == 0 {
		return nil
	}
	if len(names) == 1 {
		return fmt.Errorf("%s of %s: %w", what, ui.Plain(names[0]), errs[0])
	}
	told := make([]string, 0, len(reasons))
	for reason, who := range reasons {
		told = append(told, fmt.Sprintf("%s: %s", hostrange.Fold(who), reason))
	}
	slices.Sort(told)
	return fmt.Errorf("%s failed for %d of %d nodes: %s", what, failed, len(names), strings.Join(told, "; "))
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
					err = json.Unmarshal(b, &o)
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
	w := ui.NewTable()
	h := table.Row{}
	if len(names) > 1 {
		h = append(h, "Node")
	}
	for _, s := range columns {
		h = append(h, s)
	}
	w.AppendHeader(h)
	for i, rows := range all {
		for _, r := range rows {
			row := table.Row{}
			if len(names) > 1 {
				row = append(row, ui.Plain(names[i]))
			}
			for _, s := range r.Cells {
				row = append(row, ui.Plain(s))
			}
			w.AppendRow(row)
		}
	}
	_, err := fmt.Fprintln(c.OutOrStdout(), w.Render())
	return err
}
