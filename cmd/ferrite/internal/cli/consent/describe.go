// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/plantext"
)

// Bounds of a description.
const (
	askedMembers  = 10 // nodes whose serial numbers are listed above a question
	dryRunMembers = 100
	quietGroups   = 6   // that lose nothing, and whose warnings are shown
	namesBytes    = 300 // of their host ranges
)

// describe lays out the sentences of a plan with its disks and warnings. Only a dry run shows every group.
func describe(plan *client.Plan, dryRun bool) string {
	text := cmp.Or(plan.Text, &client.PlanText{})
	members := askedMembers
	if dryRun {
		members = dryRunMembers
	}

	var b strings.Builder
	writeLines(&b, "", text.Summary)
	for _, l := range text.Losses {
		if l.Folded && !dryRun {
			continue
		}
		writeLines(&b, "", l.Sentence)
		if l.Group >= 0 && l.Group < len(plan.Groups) {
			g := plan.Groups[l.Group]
			members -= len(g.Members)
			writeLines(&b, "    ", slices.Concat(diskLines(g, members >= 0), []string{l.Caveat}, g.Warnings)...)
		}
	}

	if len(text.Rest) > 0 && !dryRun {
		writeLines(&b, "", text.Rest...)
		writeLines(&b, "", "A --dry-run for the same nodes shows the details of all of them.")
	}
	writeLines(&b, "", text.Started)
	writeLines(&b, "", text.Spared...)
	if !dryRun { // which reports refusals itself
		writeLines(&b, "", text.Refused)
	}
	return b.String() + notes(plan)
}

// writeLines leaves out empty lines.
func writeLines(w io.Writer, indent string, lines ...string) {
	for _, line := range lines {
		if line != "" {
			fmt.Fprintln(w, indent+ui.Plain(line))
		}
	}
}

// notes returns the warnings about a plan as a whole, and those about the nodes that lose nothing.
func notes(plan *client.Plan) string {
	var b strings.Builder
	quiet := slices.DeleteFunc(slices.Clone(plan.Groups), func(g client.PlanGroup) bool { return harms(g) || len(g.Warnings) == 0 })
	for _, g := range quiet[:min(len(quiet), quietGroups)] {
		ui.Warn(&b, hostrange.Shorten(g.Nodes, namesBytes)+": "+strings.Join(g.Warnings, " "))
	}
	ui.Warn(&b, plan.Warnings...)
	return b.String()
}

func diskLines(g client.PlanGroup, withSerials bool) (lines []string) {
	if len(g.Disks) > 0 {
		lines = strings.Split(diskTable(g), "\n")
	}
	if !withSerials {
		return lines
	}
	for _, m := range g.Members {
		lines = append(lines, fmt.Sprintf("serial numbers of %s: %s", m.Node, strings.Join(orUnknown(m.Serials...), ", ")))
	}
	return lines
}

func diskTable(g client.PlanGroup) string {
	t := ui.NewTable()
	for _, d := range g.Disks {
		size := ""
		if d.SizeBytes > 0 {
			size = fmt.Sprintf("%.0f GiB", max(1, float64(d.SizeBytes)/(1<<30)))
		}
		cells := orUnknown(d.Fate, d.Name, d.Model, size, d.Transport)
		if g.Count == 1 {
			cells = append(cells, "serial "+orUnknown(d.Serial)[0])
		}
		if d.Protected {
			cells = append(cells, "(skip_block_devices)")
		}
		var row []any
		for _, cell := range cells {
			row = append(row, ui.Plain(cell))
		}
		t.Add(row...)
	}
	return t.Render()
}

func orUnknown(texts ...string) (shown []string) {
	for _, text := range texts {
		shown = append(shown, cmp.Or(text, "?"))
	}
	return shown
}

func factsOf(g client.PlanGroup) plantext.Group {
	facts := plantext.Group{
		Nodes: g.Nodes, Count: g.Count, Refused: g.Refusal != "", Unchanged: g.Unchanged,
		InUse: g.InUse, Lost: g.Lost, StopsSystem: g.StopsSystem, DestroysData: g.DestroysData,
		ErasesUnknownDisks: g.ErasesUnknownDisks, Firmware: g.Firmware,
	}
	for _, d := range g.Disks {
		facts.Disks = append(facts.Disks, plantext.Disk{Name: d.Name, Fate: d.Fate})
	}
	return facts
}
