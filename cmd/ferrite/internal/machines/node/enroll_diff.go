// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	"ferrite/node/enroll"
)

// updateReport holds the differences of each node, and what became of them.
type updateReport struct {
	names []string               // of the nodes to change, and then of the new ones
	nodes map[string]*nodeUpdate // each is written by one goroutine only
}

// nodeUpdate is one node in machine-readable output.
type nodeUpdate struct {
	Node        string              `json:"node"`
	UUID        string              `json:"uuid,omitempty"`
	New         bool                `json:"new"`
	Differences []enroll.Difference `json:"differences"`
	Applied     bool                `json:"applied"`
	End         string              `json:"end,omitempty"`
	Error       string              `json:"error,omitempty"`
}

func newUpdateReport(plan *enroll.Update) *updateReport {
	r := &updateReport{nodes: map[string]*nodeUpdate{}}
	add := func(n *nodeUpdate) { r.names, r.nodes[n.Node] = append(r.names, n.Node), n }
	for _, c := range plan.Changes {
		add(&nodeUpdate{Node: c.Name, UUID: c.UUID, Differences: c.Differences})
	}
	for _, m := range plan.New {
		add(&nodeUpdate{Node: m.Name, New: true, Differences: []enroll.Difference{}})
	}
	return r
}

func (r *updateReport) record(name, end string, err error) {
	if n := r.nodes[name]; err != nil {
		n.Error = err.Error()
	} else {
		n.Applied, n.End = true, end
	}
}

func (r *updateReport) document() []*nodeUpdate {
	all := make([]*nodeUpdate, len(r.names))
	for i, name := range r.names {
		all[i] = r.nodes[name]
	}
	return all
}

// print writes each difference once, with the nodes that have it, and then the counts.
func (r *updateReport) print(w io.Writer, plan *enroll.Update) {
	var order []string
	nodes := map[string][]string{}
	add := func(name, text string) {
		if nodes[text] = append(nodes[text], name); len(nodes[text]) == 1 {
			order = append(order, text)
		}
	}
	for _, c := range plan.Changes {
		for _, d := range c.Differences {
			add(c.Name, fmt.Sprintf("%s: %s -> %s", prose.Visible(d.Column), shownCell(d.Old), shownCell(d.New)))
		}
	}
	for _, m := range plan.New {
		add(m.Name, "new machine")
	}
	var lines strings.Builder
	for _, text := range order {
		fmt.Fprintf(&lines, "%s: %s\n", ui.Plain(hostrange.Fold(nodes[text])), text)
	}
	fmt.Fprintf(&lines, "%d to change, %d new, %d unchanged", len(plan.Changes), len(plan.New), plan.Unchanged)
	if plan.Absent > 0 {
		fmt.Fprintf(&lines, ", %d not in the file and left alone", plan.Absent)
	}
	if plan.Agreeing > 0 {
		fmt.Fprintf(&lines, "; the serial number of %d equals the last one that was read", plan.Agreeing)
	}
	fmt.Fprintln(w, lines.String())
}

// maxShownCell bounds the characters of a value in a line. -o json has all of it.
const maxShownCell = 300

func shownCell(text string) string {
	if text == "" {
		return "(none)"
	} else if cut := fmt.Sprintf("%.*s", maxShownCell, text); cut != text {
		return strconv.Quote(cut) + "..."
	}
	return strconv.Quote(text)
}
