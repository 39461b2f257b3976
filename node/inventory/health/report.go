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

// Report is the problems of some nodes by cause, the newest first.
type Report struct {
	Enabled bool           `json:"enabled"` // false = the settings have switched the checks off
	Nodes   map[string]int `json:"nodes"`   // by their health
	Unknown Reasons        `json:"unknown"`
	Causes  []Group        `json:"causes"`
	Unread  []Unread       `json:"unread"` // the most frequent first
}

// Reasons counts the nodes of unknown health by the reason for that.
type Reasons struct {
	LeftAlone  int `json:"left_alone"`  // in state enroll, in maintenance, failing the power sync, or with background readings off
	NotChecked int `json:"not_checked"` // yet, or their drivers show no health
	Unreadable int `json:"unreadable"`  // their BMCs answer, but show the state of no part or have a source that cannot be read
}

// Group is the problems that have one cause.
type Group struct {
	Cause        string    `json:"cause"`
	Severity     string    `json:"severity"` // the worst
	Nodes        int       `json:"nodes"`
	Hosts        string    `json:"hosts"` // their names as ranges
	Count        int       `json:"count"` // of the problems: a node may have several
	Acknowledged int       `json:"acknowledged"`
	FirstSeen    time.Time `json:"first_seen"`
	Newest       time.Time `json:"newest"` // when the latest problem began or became worse
	LastSeen     time.Time `json:"last_seen"`
	Problems     []Listed  `json:"problems"` // the newest first, up to the limit of the request
}

// Listed is a problem as the API and notifications show it.
type Listed struct {
	Node         string    `json:"node"` // UUID
	Name         string    `json:"name"`
	ID           string    `json:"id"` // within the node
	Cause        string    `json:"cause"`
	Part         string    `json:"part"`
	Condition    string    `json:"condition"`
	Severity     string    `json:"severity"`
	Place        string    `json:"place"`
	Serial       string    `json:"serial"`
	Text         string    `json:"text"`
	Source       string    `json:"source"`
	FirstSeen    time.Time `json:"first_seen"`
	LastSeen     time.Time `json:"last_seen"`
	Times        int       `json:"times"`
	Acknowledged *Ack      `json:"acknowledged"`

	changed time.Time
}

// List returns a node's problem as the API shows it.
func (p Problem) List(n *node.Node) Listed {
	return Listed{
		Node: n.UUID, Name: n.Name, ID: p.Key(), Cause: p.Cause(), Part: p.Part(), Condition: p.Condition, Severity: p.Severity, Place: p.Place,
		Serial: p.Serial, Text: p.Text, Source: string(p.Source), FirstSeen: p.FirstSeen, LastSeen: p.LastSeen, Times: p.Times, Acknowledged: p.Ack,
		changed: p.Changed,
	}
}

// MaxListed bounds the problems that one report lists singly.
const MaxListed = 100_000

// Tally collects a report. The zero value is empty.
type Tally struct {
	nodes   map[string]int
	unknown Reasons
	unread  []Unread
	groups  map[string]*Group
	names   map[string][]string // of the nodes, by cause
}

// Add counts a node and its open problems. A cause lists at most limit problems, and keeps at most twice as many in memory.
func (t *Tally) Add(n *node.Node, b Brief, problems []Problem, limit int) {
	if t.nodes == nil {
		t.nodes, t.groups, t.names = map[string]int{}, map[string]*Group{}, map[string][]string{}
	}
	state := b.Health(n)
	switch t.nodes[state]++; {
	case state != Unknown:
	case LeftAlone(n):
		t.unknown.LeftAlone++
	case b.Coverage == Unreadable:
		t.unknown.Unreadable++
	default:
		t.unknown.NotChecked++
	}
	for _, p := range problems {
		cause, name := p.Cause(), cmp.Or(n.Name, n.UUID)
		g := t.groups[cause]
		if g == nil {
			g = &Group{Cause: cause, FirstSeen: p.FirstSeen}
			t.groups[cause] = g
		}
		if names := t.names[cause]; len(names) == 0 || names[len(names)-1] != name {
			t.names[cause] = append(names, name)
		}
		if g.add(p.List(n)); len(g.Problems) > 2*limit {
			g.trim(limit)
		}
	}
}

func (g *Group) add(p Listed) {
	if g.Count++; p.Acknowledged != nil {
		g.Acknowledged++
	}
	if Worse(p.Severity, g.Severity) {
		g.Severity = p.Severity
	}
	if p.FirstSeen.Before(g.FirstSeen) {
		g.FirstSeen = p.FirstSeen
	}
	g.Newest, g.LastSeen, g.Problems = later(g.Newest, p.changed), later(g.LastSeen, p.LastSeen), append(g.Problems, p)
}

func (g *Group) trim(limit int) {
	slices.SortFunc(g.Problems, func(a, b Listed) int {
		return cmp.Or(b.changed.Compare(a.changed), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Node, b.Node), cmp.Compare(a.ID, b.ID))
	})
	g.Problems = g.Problems[:min(len(g.Problems), limit)]
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// Report returns what was added.
func (t *Tally) Report(limit int) Report {
	r := Report{Nodes: map[string]int{}, Unknown: t.unknown, Causes: []Group{}, Unread: t.unreadSources()}
	for _, state := range States {
		r.Nodes[state] = t.nodes[state]
	}
	for cause, g := range t.groups {
		g.Nodes, g.Hosts = len(t.names[cause]), hostrange.Fold(t.names[cause])
		r.Causes = append(r.Causes, *g)
	}
	slices.SortFunc(r.Causes, func(a, b Group) int { return cmp.Or(b.Newest.Compare(a.Newest), cmp.Compare(a.Cause, b.Cause)) })
	room := MaxListed
	for i := range r.Causes {
		r.Causes[i].trim(min(limit, room))
		room -= len(r.Causes[i].Problems)
	}
	return r
}

// ListedNodes returns the UUIDs of the nodes whose problems are listed singly.
func (r Report) ListedNodes() (uuids []string) {
	for _, g := range r.Causes {
		for _, p := range g.Problems {
			uuids = append(uuids, p.Node)
		}
	}
	slices.Sort(uuids)
	return slices.Compact(uuids)
}

// Confirm adds the times at which the nodes' owners last saw the problems, by UUID and problem ID.
func (r Report) Confirm(seen map[string]map[string]time.Time) {
	for i := range r.Causes {
		g := &r.Causes[i]
		for k, p := range g.Problems {
			g.Problems[k].LastSeen = later(p.LastSeen, seen[p.Node][p.ID])
			g.LastSeen = later(g.LastSeen, g.Problems[k].LastSeen)
		}
	}
}
