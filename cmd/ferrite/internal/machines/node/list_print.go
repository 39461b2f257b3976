// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"context"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode"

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

// table prints rows in blocks, so that it needs no more memory for many nodes than for some. ui.Table would take most of a long list's time.
func (l *listing) table(ctx context.Context, out io.Writer) error {
	type cell struct {
		text  string
		width int
	}
	var cells []cell // row after row
	widths := make([]int, len(l.fields))
	add := func(column int, s string) {
		c := cell{s, len(s)}
		if strings.ContainsFunc(s, func(r rune) bool { return r > unicode.MaxASCII }) {
			c.width = text.StringWidthWithoutEscSequences(s)
		}
		cells, widths[column] = append(cells, c), max(widths[column], c.width)
	}
	for k, f := range l.fields {
		widths[k] = len(head(f))
		add(k, head(f))
	}
	var lines []byte
	flush := func() error {
		lines = lines[:0]
		for row := range slices.Chunk(cells, len(widths)) {
			start := len(lines)
			for k, c := range row {
				lines = append(append(lines, c.text...), strings.Repeat(" ", widths[k]-c.width+2)...)
			}
			lines = append(lines[:start+len(bytes.TrimRightFunc(lines[start:], unicode.IsSpace))], '\n')
		}
		cells = cells[:0]
		_, err := out.Write(lines)
		return err
	}
	rows := 0
	err := l.each(ctx, l.fields, func(i item) error {
		for k, f := range l.fields {
			add(k, i.text(f))
		}
		if rows++; rows%tableRows == 0 {
			return flush()
		}
		return nil
	})
	if err != nil {
		return err
	}
	return flush()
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
