// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/inventory/hardware"
)

// Bounds of the findings of one baseline in a report.
const (
	maxRows  = 2000
	maxNames = 100_000 // shared among the rows
)

// Report is how nodes compare with their baselines.
type Report struct {
	Baselines []Drift `json:"baselines"`
	Uncovered int     `json:"uncovered"` // nodes that no baseline selects
}

// Drift is how the nodes of one baseline compare with it.
type Drift struct {
	Name     string  `json:"name"`
	Selector string  `json:"selector"`
	Digest   string  `json:"digest"`
	States   []Group `json:"states"`   // one for each of States
	Findings []Row   `json:"findings"` // the worst and the most common first
	Omitted  int     `json:"omitted"`  // further findings

	// These are the nodes with something to fix.
	Free    hardware.NodeRange `json:"free"`
	Active  hardware.NodeRange `json:"active"` // a job needs confirm_active for them, or for their children
	Blocked []Blocked          `json:"blocked"`
}

// Group is the nodes in one state.
type Group struct {
	State State `json:"state"`
	Nodes
}

// Row is the nodes with one finding. Its host ranges may name only the first of them.
type Row struct {
	Finding
	Nodes
}

// Nodes is some nodes with the age of their readings.
type Nodes struct {
	Count     int       `json:"count"`
	Nodes     string    `json:"nodes"`            // host ranges
	ReadAt    time.Time `json:"read_at,omitzero"` // the oldest reading
	NeverRead int       `json:"never_read"`
}

// Blocked is the nodes that a job would refuse for one reason.
type Blocked struct {
	Reason string `json:"reason"`
	hardware.NodeRange
}

// Tally collects the comparisons of one baseline.
type Tally struct {
	baseline     *Compiled
	drivers      node.Drivers
	feeders      Feeders
	states       map[State]*members
	findings     map[Finding]*members
	free, active []*node.Node
	blocked      map[string][]*node.Node
}

// members are nodes that were added together.
type members struct {
	Nodes
	batches [][]*node.Node
}

// NewTally returns an empty tally.
func NewTally(b *Compiled, drivers node.Drivers, feeders Feeders) *Tally {
	t := &Tally{baseline: b, drivers: drivers, feeders: feeders, states: map[State]*members{}, findings: map[Finding]*members{}, blocked: map[string][]*node.Node{}}
	for _, state := range States {
		t.states[state] = &members{}
	}
	return t
}

// Alike is nodes with the same findings. Adding them together keeps the cost of a report independent of the number of findings.
type Alike struct {
	nodes []*node.Node
	sum   Nodes
}

// Add adds a node with the time of its reading.
func (a *Alike) Add(n *node.Node, readAt time.Time) {
	a.nodes = append(a.nodes, n)
	if readAt.IsZero() {
		a.sum.add(Nodes{Count: 1, NeverRead: 1})
	} else {
		a.sum.add(Nodes{Count: 1, ReadAt: readAt})
	}
}

func (s *Nodes) add(more Nodes) {
	s.Count, s.NeverRead = s.Count+more.Count, s.NeverRead+more.NeverRead
	if s.ReadAt.IsZero() || !more.ReadAt.IsZero() && more.ReadAt.Before(s.ReadAt) {
		s.ReadAt = more.ReadAt
	}
}

func (m *members) join(a *Alike) {
	m.add(a.sum)
	m.batches = append(m.batches, a.nodes)
}

// shown names up to limit of the nodes.
func (m *members) shown(limit int) Nodes {
	var nodes []*node.Node
	for _, batch := range m.batches {
		nodes = append(nodes, batch[:min(len(batch), limit-len(nodes))]...)
	}
	s := m.Nodes
	if s.Nodes = hardware.RangeOf(nodes).Nodes; len(nodes) < s.Count {
		s.Nodes += ",..."
	}
	return s
}

// Add counts nodes with their findings.
func (t *Tally) Add(a *Alike, findings []Finding) {
	t.states[StateOf(findings)].join(a)
	for _, f := range findings {
		if t.findings[f] == nil {
			t.findings[f] = &members{}
		}
		t.findings[f].join(a)
	}
	if !slices.ContainsFunc(findings, func(f Finding) bool { return f.Fixable }) {
		return
	}
	for _, n := range a.nodes {
		switch why := hardware.Obstacle(t.drivers, n); {
		case why != "":
			t.blocked[why] = append(t.blocked[why], n)
		case n.ProvisionState == node.Active, t.feeders[n.UUID]:
			t.active = append(t.active, n)
		default:
			t.free = append(t.free, n)
		}
	}
}

// Drift ends the tally.
func (t *Tally) Drift() Drift {
	b := t.baseline
	d := Drift{
		Name: b.Name, Selector: b.Selector, Digest: b.Digest, Findings: []Row{}, Blocked: []Blocked{},
		Free: hardware.RangeOf(t.free), Active: hardware.RangeOf(t.active),
	}
	for _, state := range States {
		d.States = append(d.States, Group{state, t.states[state].shown(t.states[state].Count)})
	}
	findings := slices.SortedFunc(maps.Keys(t.findings), func(x, y Finding) int {
		return cmp.Or(slices.Index(States, x.State)-slices.Index(States, y.State), t.findings[y].Count-t.findings[x].Count,
			cmp.Compare(y.Subject, x.Subject), cmp.Compare(x.Name, y.Name), cmp.Compare(x.Found, y.Found), cmp.Compare(x.Note, y.Note))
	})
	d.Omitted = max(0, len(findings)-maxRows)
	findings = findings[:len(findings)-d.Omitted]
	for _, f := range findings {
		d.Findings = append(d.Findings, Row{f, t.findings[f].shown(maxNames / len(findings))})
	}
	for _, why := range slices.Sorted(maps.Keys(t.blocked)) {
		d.Blocked = append(d.Blocked, Blocked{why, hardware.RangeOf(t.blocked[why])})
	}
	return d
}
