// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/internal/hostrange"
	"ferrite/internal/prose"
)

// detail bounds a description.
type detail struct {
	groups  int  // that are described
	members int  // nodes whose serial numbers are listed
	names   int  // bytes of a host range
	refused bool // name the nodes that would refuse

	will      string // "will", or "would" in a dry run
	restarts  bool   // a machine that is stopped starts again
	rebuilds  bool   // an instance that ends is replaced
	installer bool   // it is an installer that puts disks at risk
}

var (
	brief = detail{groups: 6, members: 10, names: 300, refused: true, will: "will"} // above a question
	full  = detail{groups: math.MaxInt, members: 100, names: 2000, will: "would"}   // the conductor bounds the groups; a dry run reports refusals itself
)

// describe returns the losses of a plan: a summary, the groups of nodes, and the warnings.
func describe(what string, plan *client.Plan, d detail) string {
	var b strings.Builder
	b.WriteString(summary(what, plan.Groups))
	harmed := slices.DeleteFunc(slices.Clone(plan.Groups), func(g client.PlanGroup) bool { return !harms(g) })
	slices.SortStableFunc(harmed, heaviestFirst)
	shown := harmed[:min(len(harmed), d.groups)]
	serials := 0
	for _, g := range shown {
		if serials += len(g.Members); serials > d.members {
			g.Members = nil
		}
		d.writeGroup(&b, g)
	}
	d.writeRest(&b, harmed[len(shown):])
	if g := merge(plan.Groups, func(g client.PlanGroup) bool { return g.Refusal == "" && !g.Unchanged && !harms(g) }); g.Count > 0 {
		fmt.Fprintf(&b, "Nothing is lost on %s.\n", d.nodes(g))
	}
	if g := merge(plan.Groups, func(g client.PlanGroup) bool { return g.Unchanged }); g.Count > 0 {
		fmt.Fprintf(&b, "The firmware of %s is already up to date.\n", d.nodes(g))
	}
	if g := merge(plan.Groups, func(g client.PlanGroup) bool { return g.Refusal != "" }); g.Count > 0 && d.refused {
		fmt.Fprintf(&b, "%s would refuse the request now.\n", d.nodes(g))
	}
	return b.String() + notes(plan)
}

// notes returns the warnings about a plan as a whole, and those about the nodes that lose nothing.
func notes(plan *client.Plan) string {
	var b strings.Builder
	quiet := slices.DeleteFunc(slices.Clone(plan.Groups), func(g client.PlanGroup) bool { return harms(g) || len(g.Warnings) == 0 })
	for _, g := range quiet[:min(len(quiet), brief.groups)] {
		ui.Warn(&b, hostrange.Shorten(g.Nodes, brief.names)+": "+strings.Join(g.Warnings, " "))
	}
	ui.Warn(&b, plan.Warnings...)
	return b.String()
}

// summary counts the machines that lose something. A single one needs no summary.
func summary(what string, groups []client.PlanGroup) string {
	harmed := countNodes(groups, harms)
	if harmed < 2 {
		return ""
	}
	text := fmt.Sprintf("%q affects %d machines.", ui.Plain(what), harmed)
	switch inUse := countNodes(groups, harmsUse); inUse {
	case 0:
	case 1:
		text += " One of them is in use."
	default:
		text += fmt.Sprintf(" %d of them are in use.", inUse)
	}
	return text + "\n"
}

func endsInstance(g client.PlanGroup) bool { return g.Lost && !isForgotten(g) }

// isForgotten reports whether machines in use lose their nodes, and stay as they are.
func isForgotten(g client.PlanGroup) bool { return g.Lost && !g.DestroysData && !changesDisks(g) }

func changesDisks(g client.PlanGroup) bool { return g.ErasesUnknownDisks || changedDisks(g) > 0 }

func changedDisks(g client.PlanGroup) (count int) {
	for _, d := range g.Disks {
		if d.Fate != client.DiskSpared {
			count++
		}
	}
	return count
}

// heaviestFirst orders groups: machines in use, then those that lose unknown disks, then by the number of disks that they lose.
func heaviestFirst(a, b client.PlanGroup) int {
	rank := map[bool]int{true: 1}
	weight := func(g client.PlanGroup) []int {
		return []int{rank[g.Lost], rank[g.InUse], rank[g.ErasesUnknownDisks], changedDisks(g)}
	}
	return slices.Compare(weight(b), weight(a))
}

// losses names what each node of a group loses, so that plans can be compared.
func losses(g client.PlanGroup) (all []string) {
	if endsInstance(g) {
		all = append(all, "instance")
	}
	if isForgotten(g) {
		all = append(all, "node")
	}
	if losesData(g) {
		all = append(all, "data")
	}
	if g.StopsSystem {
		all = append(all, "power")
	}
	return append(all, g.Firmware...)
}

func losesData(g client.PlanGroup) bool { return changesDisks(g) || g.DestroysData && !g.Lost }

// writeRest sums groups up, with one line for each kind of loss.
func (d detail) writeRest(b *strings.Builder, rest []client.PlanGroup) {
	kindOf := func(g client.PlanGroup) string { return d.sentences("", true, g, diskShare(g)) }
	written := map[string]bool{}
	for _, g := range rest {
		if kind := kindOf(g); !written[kind] {
			written[kind] = true
			all := merge(rest, func(other client.PlanGroup) bool { return kindOf(other) == kind })
			fmt.Fprintln(b, d.sentences(d.counted(all), all.Count > 1, g, diskShare(g)))
		}
	}
	if len(rest) > 0 {
		fmt.Fprintln(b, "A --dry-run for the same nodes shows the details of all of them.")
	}
}

func (d detail) writeGroup(b *strings.Builder, g client.PlanGroup) {
	fmt.Fprintln(b, d.sentences(d.counted(g), g.Count > 1, g, diskFates(g)))
	var lines []string
	if len(g.Disks) > 0 {
		lines = strings.Split(diskTable(g), "\n")
	}
	for _, m := range g.Members {
		lines = append(lines, fmt.Sprintf("serial numbers of %s: %s", m.Node, strings.Join(orUnknown(m.Serials...), ", ")))
	}
	if g.ErasesUnknownDisks {
		lines = append(lines, "Ferrite cannot name all disks that are erased or overwritten.")
	}
	for _, line := range append(lines, g.Warnings...) {
		fmt.Fprintf(b, "    %s\n", ui.Plain(line))
	}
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

// counted names the nodes of a group, without saying whether they are in use.
func (d detail) counted(g client.PlanGroup) string {
	g.InUse = false
	return d.nodes(g)
}

// nodes names the nodes of a group.
func (d detail) nodes(g client.PlanGroup) string {
	var facts []string
	if g.Count > 1 {
		facts = append(facts, prose.Count(g.Count, "node"))
	}
	if g.InUse {
		facts = append(facts, "in use")
	}
	names := ui.Plain(hostrange.Shorten(g.Nodes, d.names))
	if facts == nil {
		return names
	}
	return fmt.Sprintf("%s (%s)", names, strings.Join(facts, ", "))
}

// merge returns the nodes of some groups as one, which is in use if all of them are.
func merge(groups []client.PlanGroup, wanted func(client.PlanGroup) bool) client.PlanGroup {
	all := client.PlanGroup{InUse: true}
	var ranges []string
	for _, g := range groups {
		if wanted(g) {
			ranges, all.Count, all.InUse = append(ranges, g.Nodes), all.Count+g.Count, all.InUse && g.InUse
		}
	}
	all.Nodes = strings.Join(ranges, ",")
	if names, err := hostrange.Expand(all.Nodes, all.Count); err == nil && len(names) == all.Count {
		all.Nodes = hostrange.Fold(names)
	}
	return all
}
