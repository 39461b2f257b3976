// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// merit says which way a figure is better.
type merit int

const (
	notJudged merit = iota
	lessIsBetter
	moreIsBetter
)

// comparedFigure is a line of a table that has a column for each product.
type comparedFigure struct {
	name, label string
	merit       merit
}

var comparedFigures = []comparedFigure{
	{"enroll_s", "seconds to enroll the fleet", lessIsBetter},
	{"verify_s", "seconds to verify it", lessIsBetter},
	{"switch_on_s", "seconds to switch it on", lessIsBetter},
	{figRate, "readings a second", notJudged},
	{"age_max_s", "age of the oldest state, in seconds", lessIsBetter},
	{"notice_s", "seconds to notice a change", lessIsBetter},
	{figMostReadings, "most readings a second", moreIsBetter},
	{"busy_cores", "cores that it keeps busy", notJudged},
	{"cpu_percent", "% of a core", lessIsBetter},
	{figCPU, "us of CPU for a reading", lessIsBetter},
	{"memory_mb", "MB of memory (PSS) of all its processes", lessIsBetter},
	{"anonymous_mb", "MB of anonymous memory", lessIsBetter},
	{"power_accepted_s", "seconds until a power-off is accepted", lessIsBetter},
	{"power_off_at_bmc_s", "seconds until it reaches the BMC", lessIsBetter},
	{"last_restore_s", "seconds until the last console_restore", lessIsBetter},
	{"consoles_lost", "consoles of the killed conductor", notJudged},
	{"consoles_restored", "consoles restored", notJudged},
}

// sideBySide writes a table for each part of the comparison with Ironic.
func (r *Report) sideBySide(b *strings.Builder) {
	var parts []string
	turns := map[string][]*Row{}
	for _, x := range r.Results {
		_, part := x.productAndPart()
		parts = append(parts, part)
		turns[part] = append(turns[part], x)
	}

	for _, part := range slices.Compact(parts) {
		partTable(b, part, turns[part])
	}
}

// productAndPart undoes turnName.
func (x *Row) productAndPart() (product, part string) {
	product, part, _ = strings.Cut(x.Name, ", ")
	return product, part
}

func partTable(b *strings.Builder, part string, turns []*Row) {
	fmt.Fprintf(b, "| %s |", part)
	for _, x := range turns {
		product, _ := x.productAndPart()
		fmt.Fprintf(b, " %s, %d nodes |", product, x.Nodes)
	}
	fmt.Fprintf(b, " ahead |\n|%s\n", strings.Repeat("---|", len(turns)+2))

	for _, f := range comparedFigures {
		cells := slices.Repeat([]string{"-"}, len(turns))
		measured := false
		for i, x := range turns {
			if s, ok := x.figure(f.name); ok {
				cells[i] = countOrCell(s)
				measured = true
			}
		}
		if measured {
			fmt.Fprintf(b, "| %s | %s | %s |\n", f.label, strings.Join(cells, " | "), f.ahead(turns))
		}
	}
	fmt.Fprintln(b)

	for _, x := range turns {
		if x.Note != "" {
			fmt.Fprintf(b, "%s: %s\n\n", x.Name, x.Note)
		}
	}
}

// countOrCell writes a whole number without decimals.
func countOrCell(s Spread) string {
	if isCount := s.Min == s.Max && s.Min == math.Floor(s.Min); isCount {
		return fmt.Sprintf("%.0f", s.Min)
	}
	return cell(s, true)
}

// ahead compares Ferrite with the best of its peers. One run cannot tell figures apart that are within a tenth.
func (f comparedFigure) ahead(turns []*Row) string {
	const margin = 1.1

	var peer string
	ours, theirs := math.NaN(), math.Inf(1)
	for _, x := range turns {
		s, measured := x.figure(f.name)
		cost := s.Median
		if f.merit == moreIsBetter {
			cost = 1 / cost
		}

		product, _ := x.productAndPart()
		switch {
		case !measured:
		case product == us:
			ours = cost
		case cost < theirs:
			peer, theirs = product, cost
		}
	}

	switch {
	case f.merit == notJudged, peer == "", math.IsNaN(ours):
		return "-"
	case theirs > ours*margin:
		return us
	case ours > theirs*margin:
		return "**" + peer + "**"
	default:
		return "level"
	}
}
