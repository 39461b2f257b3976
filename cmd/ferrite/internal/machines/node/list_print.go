// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"io"
	"maps"
	"slices"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
)

func (l *listing) print(ctx context.Context, out io.Writer) error {
	switch {
	case l.fold:
		return l.folded(ctx, out)
	case l.output == "table":
		return l.table(ctx, out)
	}
	w := ui.NewSeries(out, l.output)
	if err := l.each(ctx, l.fields, func(i item) error { return w.Add(i.fields) }); err != nil {
		return err
	}
	return w.End()
}

// tableRows is how many rows are laid out together; a wider cell further down widens the columns from there on.
const tableRows = 1000

// table prints rows in blocks, so that it needs no more memory for many nodes than for some.
func (l *listing) table(ctx context.Context, out io.Writer) error {
	var header table.Row // only the first block has it
	var columns []table.ColumnConfig
	for k, f := range l.fields {
		header, columns = append(header, head(f)), append(columns, table.ColumnConfig{Number: k + 1, WidthMin: len(head(f))})
	}
	var rows []table.Row
	flush := func() error {
		w := ui.NewTable(header...)
		w.SetColumnConfigs(columns)
		w.AppendRows(rows)
		header, rows = nil, rows[:0]
		return w.Print(out)
	}
	err := l.each(ctx, l.fields, func(i item) error {
		row := table.Row{}
		for k, f := range l.fields {
			cell := i.text(f)
			columns[k].WidthMin = max(columns[k].WidthMin, text.StringWidthWithoutEscSequences(cell))
			row = append(row, cell)
		}
		rows = append(rows, row)
		if len(rows) == tableRows {
			return flush()
		}
		return nil
	})
	if err == nil && (len(rows) > 0 || header != nil) {
		err = flush()
	}
	return err
}

// groups are the names of the nodes by state.
func (l *listing) groups(ctx context.Context) (map[string][]string, error) {
	out := map[string][]string{}
	err := l.each(ctx, append([]string{"uuid", "name"}, stateFields...), func(i item) error {
		out[i.state()] = append(out[i.state()], i.name())
		return nil
	})
	return out, err
}

func (l *listing) folded(ctx context.Context, out io.Writer) error {
	g, err := l.groups(ctx)
	if err != nil {
		return err
	}
	if l.output != "table" {
		w := ui.NewSeries(out, l.output)
		for _, state := range slices.Sorted(maps.Keys(g)) {
			if err := w.Add(map[string]any{"state": state, "count": len(g[state]), "nodes": hostrange.Fold(g[state])}); err != nil {
				return err
			}
		}
		return w.End()
	}
	w := ui.NewTable("State", "Count", "Nodes")
	for _, state := range slices.Sorted(maps.Keys(g)) {
		w.Add(ui.Plain(state), len(g[state]), ui.Plain(hostrange.Fold(g[state])))
	}
	return w.Print(out)
}
