// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plantext

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
)

// Bounds that let a question fit a screen.
const (
	unfolded         = 6   // losses that Text.Rest does not sum up
	namesBytes       = 300 // of a host range
	dryRunNamesBytes = 2000
)

// Request is what the sentences depend on besides the losses.
type Request struct {
	DryRun   bool
	Restarts bool // a machine that is stopped starts again
	Rebuilds bool // an instance that ends is replaced
}

// Text is a plan in sentences. Package client documents the fields.
type Text struct {
	Summary string   `json:"summary,omitempty"`
	Losses  []Loss   `json:"losses"`
	Rest    []string `json:"rest,omitempty"`
	Started string   `json:"started,omitempty"`
	Spared  []string `json:"spared,omitempty"`
	Refused string   `json:"refused,omitempty"`
}

// Loss says what the nodes of one group lose.
type Loss struct {
	Group    int    `json:"group"`
	Sentence string `json:"sentence"`
	Caveat   string `json:"caveat,omitempty"`
	Folded   bool   `json:"folded,omitempty"`
}

// Text words the groups of a plan.
func (q Request) Text(groups []Group) Text {
	text := Text{Summary: summary(groups), Losses: q.losses(groups)}

	var folded []Group
	for k := unfolded; k < len(text.Losses); k++ {
		text.Losses[k].Folded = true
		folded = append(folded, groups[text.Losses[k].Group])
	}
	text.Rest = q.sumUp(folded)

	if g := merge(groups, func(g Group) bool { return g.Starts }); g.Count > 0 {
		text.Started = q.Nodes(g) + " " + q.will() + " be started."
	}
	if g := merge(groups, func(g Group) bool { return !g.Refused && !g.Unchanged && !g.isAffected() }); g.Count > 0 {
		text.Spared = append(text.Spared, "Nothing is lost on "+q.Nodes(g)+".")
	}
	if g := merge(groups, func(g Group) bool { return g.Unchanged }); g.Count > 0 {
		text.Spared = append(text.Spared, "The firmware of "+q.Nodes(g)+" is already up to date.")
	}
	if g := merge(groups, func(g Group) bool { return g.Refused }); g.Count > 0 {
		text.Refused = q.Nodes(g) + " would refuse the request now."
	}
	return text
}

// summary counts the machines that lose something or start. A single one needs no summary.
func summary(groups []Group) string {
	var affected, inUse int
	for _, g := range groups {
		if !g.isAffected() {
			continue
		}
		affected += g.Count
		if g.InUse {
			inUse += g.Count
		}
	}

	text := fmt.Sprintf("The request affects %d machines.", affected)
	switch {
	case affected < 2:
		return ""
	case inUse == 0:
		return text
	case inUse == 1:
		return text + " One of them is in use."
	default:
		return fmt.Sprintf("%s %d of them are in use.", text, inUse)
	}
}

func (q Request) losses(groups []Group) []Loss {
	all := []Loss{}
	for k, g := range groups {
		if !g.isHarmed() {
			continue
		}
		l := Loss{Group: k, Sentence: q.sentences(q.counted(g), g.Count > 1, g, diskFates(g))}
		if g.Image != "" {
			l.Sentence += " The image is " + g.Image + "."
		}
		if g.ErasesUnknownDisks {
			l.Caveat = "Ferrite cannot name all disks that are erased or overwritten."
		}
		all = append(all, l)
	}

	slices.SortStableFunc(all, func(a, b Loss) int { return heaviestFirst(groups[a.Group], groups[b.Group]) })
	return all
}

// sumUp returns one line for each kind of loss.
func (q Request) sumUp(groups []Group) (lines []string) {
	var kinds []string
	alike := map[string][]Group{}
	for _, g := range groups {
		kind := q.sentences("", true, g, diskShare(g))
		if alike[kind] == nil {
			kinds = append(kinds, kind)
		}
		alike[kind] = append(alike[kind], g)
	}

	for _, kind := range kinds {
		first := alike[kind][0]
		all := merge(alike[kind], Group.isHarmed)
		lines = append(lines, q.sentences(q.counted(all), all.Count > 1, first, diskShare(first)))
	}
	return lines
}

// counted names the nodes of a group, without saying whether they are in use.
func (q Request) counted(g Group) string {
	g.InUse = false
	return q.Nodes(g)
}

// Nodes names the nodes of a group, like "n[1-2] (2 nodes, in use)".
func (q Request) Nodes(g Group) string {
	room := namesBytes
	if q.DryRun {
		room = dryRunNamesBytes
	}
	names := hostrange.Shorten(g.Nodes, room)

	var facts []string
	if g.Count > 1 {
		facts = append(facts, prose.Count(g.Count, "node"))
	}
	if g.InUse {
		facts = append(facts, "in use")
	}
	if facts == nil {
		return names
	}
	return fmt.Sprintf("%s (%s)", names, strings.Join(facts, ", "))
}
