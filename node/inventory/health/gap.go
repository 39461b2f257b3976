// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"cmp"
	"slices"
	"time"

	"ferrite/internal/text/hostrange"
	"ferrite/node"
)

// Gap is a source of health that could not be read (M2).
type Gap struct {
	What    string    // in our own words, like "event log" or "drives"
	Reason  string    // the error, which may quote the BMC
	Covered bool      `json:",omitzero"` // another source would show its faults, so the machine can still be ok
	Source  Source    // FromLog or FromParts: the reading that can close it; the record sets it
	Noted   time.Time // when it got its reason; the record sets it
}

// maxGaps bounds the gaps of one reading.
const maxGaps = 6

// withGaps replaces the gaps of a source. A reason changes at most once in a calm, because errors name times and ports.
func withGaps(all []Gap, source Source, found []Gap, now time.Time, calm time.Duration) []Gap {
	found = slices.Clone(found)
	slices.SortStableFunc(found, func(a, b Gap) int { return cmp.Or(cmp.Compare(a.weight(), b.weight()), cmp.Compare(a.What, b.What)) })
	found = slices.CompactFunc(found, func(a, b Gap) bool { return a.What == b.What })
	next := slices.DeleteFunc(slices.Clone(all), func(g Gap) bool { return g.Source == source })
	for _, g := range found[:min(len(found), maxGaps)] {
		g.What, g.Reason, g.Source, g.Noted = clip(g.What, maxName), clip(node.MaskURLs(g.Reason), maxText), source, now
		i := slices.IndexFunc(all, func(old Gap) bool { return old.Source == source && old.What == g.What })
		if i >= 0 && (all[i].Reason == g.Reason || now.Sub(all[i].Noted) < calm) {
			g.Reason, g.Noted = all[i].Reason, all[i].Noted
		}
		next = append(next, g)
	}
	slices.SortStableFunc(next, func(a, b Gap) int { return cmp.Compare(a.Source, b.Source) })
	if len(next) == 0 {
		return nil
	}
	return next
}

// weight puts the gaps that decide a machine's health first.
func (g Gap) weight() int {
	if g.Covered {
		return 1
	}
	return 0
}

// Unread is the nodes of which one source cannot be read.
type Unread struct {
	Source  string `json:"source"`
	Covered bool   `json:"covered"` // by another source, so that these nodes can be ok
	Nodes   int    `json:"nodes"`
	Hosts   string `json:"hosts"`   // their names as ranges
	Example string `json:"example"` // the name of one of them
	Reason  string `json:"reason"`  // of that one

	names []string
}

// AddGaps notes the sources of a node that could not be read.
func (t *Tally) AddGaps(n *node.Node, gaps []Gap) {
	name := cmp.Or(n.Name, n.UUID)
	for _, g := range gaps {
		i := slices.IndexFunc(t.unread, func(u Unread) bool { return u.Source == g.What && u.Covered == g.Covered })
		if i < 0 {
			i, t.unread = len(t.unread), append(t.unread, Unread{Source: g.What, Covered: g.Covered, Example: name, Reason: g.Reason})
		}
		t.unread[i].names = append(t.unread[i].names, name)
	}
}

func (t *Tally) unreadSources() []Unread {
	all := append([]Unread{}, t.unread...)
	for i, u := range all {
		all[i].Nodes, all[i].Hosts = len(u.names), hostrange.Fold(u.names)
	}
	slices.SortStableFunc(all, func(a, b Unread) int { return cmp.Or(cmp.Compare(b.Nodes, a.Nodes), cmp.Compare(a.Source, b.Source)) })
	return all
}
