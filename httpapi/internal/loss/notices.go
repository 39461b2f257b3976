// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"cmp"
	"slices"
	"strings"

	"ferrite/internal/text/hostrange"
)

// Bounds of the notices of a plan.
const (
	maxNotices       = 10  // different texts of one kind
	noticeNamesBytes = 300 // of the host ranges in a sentence
)

// NoticeKind tells programs what a notice is about, in words that are joined by "_".
type NoticeKind string

// Notice is a fact about a node that may change the decision, although it is neither a loss nor a refusal.
type Notice struct {
	Kind NoticeKind
	Text string // whole sentences that do not name the node, so that nodes can share them
	Asks bool   // a person is asked, even if nothing is lost
}

// SharedNotice is a notice with its nodes. Package client documents the fields.
type SharedNotice struct {
	Kind     NoticeKind `json:"kind"`
	Nodes    string     `json:"nodes"`
	Count    int        `json:"count"`
	Sentence string     `json:"sentence"`
	Asks     bool       `json:"asks,omitempty"`
}

// notices gathers the nodes of each notice. They stay out of the groups, which they would split, and of which a question shows only
// the first few.
type notices struct {
	order []Notice
	names map[Notice][]string
	texts map[NoticeKind]int
}

func (all *notices) add(name string, n Notice) {
	if all.names == nil {
		all.names = map[Notice][]string{}
		all.texts = map[NoticeKind]int{}
	}

	n.Text = clip(n.Text, textBytes)
	if all.names[n] == nil && all.texts[n.Kind] >= maxNotices {
		about := strings.ReplaceAll(string(n.Kind), "_", " ")
		n.Text = "Further notices (" + about + ") are left out. Select fewer nodes to see them."
	}

	names := all.names[n]
	if names == nil {
		all.order = append(all.order, n)
		all.texts[n.Kind]++
	}
	if names == nil || names[len(names)-1] != name {
		all.names[n] = append(names, name)
	}
}

// addTo also repeats each sentence among the warnings, which clients of every release show.
func (all *notices) addTo(p *Plan) {
	slices.SortStableFunc(all.order, func(a, b Notice) int { return cmp.Compare(a.Kind, b.Kind) })
	for _, n := range all.order {
		nodes := hostrange.Fold(all.names[n])
		sentence := hostrange.Shorten(nodes, noticeNamesBytes) + ": " + n.Text
		p.Warnings = append(p.Warnings, sentence)
		p.Notices = append(p.Notices, SharedNotice{
			Kind: n.Kind, Nodes: clip(nodes, namesBytes), Count: len(all.names[n]), Sentence: sentence, Asks: n.Asks,
		})
	}
}
