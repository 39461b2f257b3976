// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Markdown is the report as tables.
func (r *Report) Markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "## %s", r.Bench)
	if r.BMCs > 0 {
		fmt.Fprintf(&b, ", %d BMCs", r.BMCs)
	}
	fmt.Fprintf(&b, ", %d rounds\n\n", r.Rounds)
	for _, c := range r.Capacities {
		fmt.Fprintln(&b, c.text(r.BMCs))
	}
	fmt.Fprintf(&b, "%s; %s; load %s as it began; %s. Made by `%s`.\n\n", r.Machine, r.versions(), r.Load, r.Date, r.Command)
	for _, rows := range r.tables() {
		table(&b, rows)
	}
	if len(r.Ratios) > 0 {
		fmt.Fprintf(&b, "| ratio | figure | median | min-max |\n|---|---|---|---|\n")
		for _, q := range r.Ratios {
			fmt.Fprintf(&b, "| %s : %s | %s | %s | %s-%s |\n", q.A, q.B, q.Figure, digits(q.Median), digits(q.Min), digits(q.Max))
		}
	}
	if len(r.Goals) > 0 {
		fmt.Fprintf(&b, "\n| goal | measured | at most | met |\n|---|---|---|---|\n")
		for _, g := range r.Goals {
			met := "**no**"
			if g.Met {
				met = "yes"
			}
			fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", g.What, cell(g.Measured, true), digits(g.AtMost), met)
		}
	}
	for _, n := range r.Notes {
		fmt.Fprintf(&b, "\n%s\n", n)
	}
	return b.String()
}

// figures returns the names of a row's figures.
func (x *Row) figures() (out []string) {
	for _, name := range []string{figRate, figCPU} {
		if _, ok := x.figure(name); ok {
			out = append(out, name)
		}
	}
	return append(out, slices.Sorted(maps.Keys(x.Figures))...)
}

// tables puts rows that have a figure in common into one table. Paced sweeps have their own, because few of their figures are shared.
func (r *Report) tables() (out [][]*Row) {
next:
	for _, x := range r.Results {
		for i, rows := range out {
			for _, y := range rows {
				shares := slices.ContainsFunc(x.figures(), func(f string) bool { return slices.Contains(y.figures(), f) })
				if shares && x.isPaced() == y.isPaced() {
					out[i] = append(out[i], x)
					continue next
				}
			}
		}
		out = append(out, []*Row{x})
	}
	return out
}

// table has a column for each figure that any row has.
func table(b *strings.Builder, rows []*Row) {
	var columns []string
	for _, x := range rows {
		for _, f := range x.figures() {
			if !slices.Contains(columns, f) {
				columns = append(columns, f)
			}
		}
	}
	rss := slices.ContainsFunc(rows, func(x *Row) bool { return x.RSS != nil })
	allocs := slices.ContainsFunc(rows, func(x *Row) bool { return x.Allocs != nil })
	notes := slices.ContainsFunc(rows, func(x *Row) bool { return x.Note != "" })
	head := append([]string{""}, columns...)
	for _, more := range []struct {
		is   bool
		name string
	}{{rss, "rss_anon_mb"}, {allocs, "allocs_per_node"}, {notes, ""}} {
		if more.is {
			head = append(head, more.name)
		}
	}
	fmt.Fprintf(b, "| %s |\n|%s\n", strings.Join(head, " | "), strings.Repeat("---|", len(head)))
	for _, x := range rows {
		cells := []string{x.Name}
		for _, c := range columns {
			s, ok := x.figure(c)
			cells = append(cells, cell(s, ok))
		}
		if rss {
			cells = append(cells, "")
			if x.RSS != nil {
				cells[len(cells)-1] = digits(float64(*x.RSS) / 1e6)
			}
		}
		if allocs {
			cells = append(cells, "")
			if x.Allocs != nil {
				cells[len(cells)-1] = fmt.Sprintf("%.3f", *x.Allocs)
			}
		}
		if notes {
			cells = append(cells, x.Note)
		}
		fmt.Fprintf(b, "| %s |\n", strings.Join(cells, " | "))
	}
	fmt.Fprintln(b)
}

func cell(s Spread, ok bool) string {
	switch {
	case !ok:
		return ""
	case s.Min == s.Max:
		return digits(s.Median)
	default:
		return fmt.Sprintf("%s (%s-%s)", digits(s.Median), digits(s.Min), digits(s.Max))
	}
}

// digits formats a number with three significant digits.
func digits(v float64) string {
	switch {
	case v >= 100 || v == 0 || v <= -100:
		return fmt.Sprintf("%.0f", v)
	case v >= 10:
		return fmt.Sprintf("%.1f", v)
	case v >= 1:
		return fmt.Sprintf("%.2f", v)
	default:
		return fmt.Sprintf("%.3g", v)
	}
}
