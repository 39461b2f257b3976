// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"fmt"
	"slices"
	"strings"
)

// column has a cell for each row of a table; "" = not measured.
type column struct {
	head  string
	cells []string
}

func columnOf(head string, rows []*Row, text func(*Row) string) column {
	c := column{head: head}
	for _, x := range rows {
		c.cells = append(c.cells, text(x))
	}
	return c
}

// filled returns the numbers of the rows that have something in the column.
func (c column) filled() (rows []int) {
	for i, text := range c.cells {
		if text != "" {
			rows = append(rows, i)
		}
	}
	return rows
}

func (c column) isEmpty() bool { return len(c.filled()) == 0 }

// figureColumns returns a column for each figure that any row has.
func figureColumns(rows []*Row) (columns []column) {
	seen := map[string]bool{}
	for _, x := range rows {
		for _, name := range x.figures() {
			if !seen[name] {
				columns = append(columns, columnOf(name, rows, func(y *Row) string { return cell(y.figure(name)) }))
			}
			seen[name] = true
		}
	}

	columns = append(columns, columnOf("rss_anon_mb", rows, rssCell), columnOf("allocs_per_node", rows, allocsCell))
	return slices.DeleteFunc(columns, column.isEmpty)
}

func rssCell(x *Row) string {
	if x.RSS == nil {
		return ""
	}
	return digits(float64(*x.RSS) / 1e6)
}

func allocsCell(x *Row) string {
	if x.Allocs == nil {
		return ""
	}
	return fmt.Sprintf("%.3f", *x.Allocs)
}

func nameColumn(rows []*Row) column { return columnOf("", rows, func(x *Row) string { return x.Name }) }

// table writes all figures and notes of the rows into one table.
func table(b *strings.Builder, rows []*Row) {
	names := nameColumn(rows)
	columns := append([]column{names}, figureColumns(rows)...)
	if notes := columnOf("", rows, func(x *Row) string { return x.Note }); !notes.isEmpty() {
		columns = append(columns, notes)
	}
	writeTable(b, columns, names.filled())
}

// fullTables leaves no cell empty: figures share a table only if the same rows have them. The notes follow as a list.
func fullTables(b *strings.Builder, rows []*Row) {
	for rest := figureColumns(rows); len(rest) > 0; {
		shown := rest[0].filled()
		fits := func(c column) bool { return slices.Equal(c.filled(), shown) }

		columns := []column{nameColumn(rows)}
		for _, c := range rest {
			if fits(c) {
				columns = append(columns, c)
			}
		}
		writeTable(b, columns, shown)
		rest = slices.DeleteFunc(rest, fits)
	}

	var notes strings.Builder
	for _, x := range rows {
		if x.Note != "" {
			fmt.Fprintf(&notes, "- %s: %s\n", x.Name, x.Note)
		}
	}
	if notes.Len() > 0 {
		fmt.Fprintln(b, notes.String())
	}
}

func writeTable(b *strings.Builder, columns []column, rows []int) {
	for _, c := range columns {
		fmt.Fprintf(b, "| %s ", c.head)
	}
	fmt.Fprintf(b, "|\n|%s\n", strings.Repeat("---|", len(columns)))

	for _, i := range rows {
		for _, c := range columns {
			fmt.Fprintf(b, "| %s ", c.cells[i])
		}
		fmt.Fprintln(b, "|")
	}
	fmt.Fprintln(b)
}
