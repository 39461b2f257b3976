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
	r.writeResults(&b)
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

// writeResults writes the rows in the form that suits the bench.
func (r *Report) writeResults(b *strings.Builder) {
	if r.Bench == ironicBench {
		r.sideBySide(b)
		return
	}
	for _, rows := range r.tables() {
		if strings.HasPrefix(r.Bench, "sync") {
			fullTables(b, rows)
		} else {
			table(b, rows)
		}
	}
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
