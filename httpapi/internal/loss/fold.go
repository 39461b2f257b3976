// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"ferrite/httpapi/internal/obstacle"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/plantext"
)

// Bounds of a plan. Together they keep it below a megabyte, and its sentences below another.
const (
	detailBytes = 256 << 10 // of the losses of all groups; further kinds of loss are folded without their details
	memberBytes = 128 << 10 // of the serial numbers of all groups
	maxGroups   = 200       // with details
	maxMembers  = 20        // of a group that lists serial numbers
	namesBytes  = 2 << 10   // of the host ranges of a group
	textBytes   = 1000      // of a refusal

	obstacleBytes = 64 << 10 // of the obstacles that name their nodes, in all groups
)

// Plan is the loss of many nodes. Package client documents the fields.
type Plan struct {
	Nodes        int      `json:"nodes"`
	Refused      int      `json:"refused"`
	InUse        int      `json:"in_use"`
	Lost         int      `json:"lost"`
	Running      int      `json:"running"`
	AsOf         string   `json:"as_of"`
	DestroysData bool     `json:"destroys_data"`
	Groups       []*Group `json:"groups"`
	Warnings     []string `json:"warnings"`
	Refusal      string   `json:"refusal,omitempty"`

	Notices []SharedNotice `json:"notices,omitempty"`
	Text    plantext.Text  `json:"text"`
}

// Group is some nodes with the same loss, apart from serial numbers.
type Group struct {
	Nodes string `json:"nodes"`
	Count int    `json:"count"`
	Loss
	Members []Member `json:"members,omitempty"`

	names []string
	first Loss // of the first node, if it has obstacles
}

// Member is the serial numbers of one node, in the order of its group's disks.
type Member struct {
	Node    string   `json:"node"`
	Serials []string `json:"serials"`
}

// Folder gathers losses. Its zero value is ready.
type Folder struct {
	plan   Plan
	groups map[string]*Group // by their loss as JSON
	bytes  int               // of those keys
	coarse int               // nodes whose details were dropped

	obstructed int // groups with obstacles
	notices    notices
}

// Add records the loss of a node, which has a name, a UUID or both. It takes over l.Disks. A job counts the node as a machine in use
// that it loses if counted is set.
func (f *Folder) Add(name, uuid string, counted bool, l Loss) {
	f.count(l, counted)
	member := Member{Node: cmp.Or(name, uuid)}
	for _, n := range l.Notices {
		f.notices.add(member.Node, n)
	}
	for k := range l.Disks {
		member.Serials, l.Disks[k].Serial = append(member.Serials, l.Disks[k].Serial), ""
	}
	g := f.groupOf(name, uuid, l)
	if g.names = append(g.names, member.Node); len(g.names) > maxMembers {
		g.Members = nil
	} else if len(g.Disks) > 0 {
		g.Members = append(g.Members, member)
	}
}

func (f *Folder) count(l Loss, counted bool) {
	p := &f.plan
	p.Nodes++
	p.Refused += one(l.Refusal != "")
	p.InUse += one(counted)
	p.Lost += one(l.Lost)
	p.Running += one(l.StopsSystem)
	p.DestroysData = p.DestroysData || l.DestroysData
}

// groupOf finds or makes the group of a node's loss.
func (f *Folder) groupOf(name, uuid string, l Loss) *Group {
	if uuid != "" && !l.refusedByObstacle() {
		l.Refusal = strings.ReplaceAll(l.Refusal, uuid, obstacle.AnyNode)
	}
	if len(l.Obstacles) > 0 {
		return f.obstructedGroup(name, l)
	}
	return f.group(l)
}

// group finds or makes the group of a loss that names no node.
func (f *Folder) group(l Loss) *Group {
	l.Refusal = clip(l.Refusal, textBytes)
	key := encoded(l)
	full := len(f.groups) >= maxGroups || f.bytes+len(key) > detailBytes
	if full && f.groups[key] == nil {
		f.coarse++
		l = l.withoutDetails()
		key = encoded(l)
	}
	if f.groups[key] == nil {
		if f.groups == nil {
			f.groups = map[string]*Group{}
		}
		f.groups[key], f.bytes = &Group{Loss: l}, f.bytes+len(key)
		f.plan.Groups = append(f.plan.Groups, f.groups[key])
	}
	return f.groups[key]
}

// withoutDetails keeps only what has few possible values.
func (l Loss) withoutDetails() Loss {
	changes := slices.ContainsFunc(l.Disks, func(d Disk) bool { return d.Fate != Spared })
	l.DisksKnown, l.Disks, l.ErasesUnknownDisks = false, nil, l.ErasesUnknownDisks || changes
	l.Obstacles = nil
	l.Image = ""
	l.Warnings = []string{"The details of these nodes are left out."}
	if len(l.Firmware) > 0 {
		l.Firmware = []string{unknownComponent}
	}
	if l.Refusal != "" {
		l.Refusal = "The request is refused."
	}
	return l
}

// unknownComponent stands for firmware that the plan cannot name.
const unknownComponent = "unknown"

// Plan ends the folding.
func (f *Folder) Plan() *Plan {
	p := &f.plan
	p.Groups, p.Warnings = orEmpty(p.Groups), orEmpty(p.Warnings)
	slices.SortStableFunc(p.Groups, func(a, b *Group) int {
		return cmp.Or(cmp.Compare(b.harm(), a.harm()), cmp.Compare(len(b.names), len(a.names)))
	})
	room, roomForObstacles := memberBytes, obstacleBytes
	for _, g := range p.Groups {
		if room -= len(encoded(g.Members)); room < 0 && len(g.names) > 1 {
			g.Members = nil
		}
		g.finish()
		roomForObstacles = g.useOwnWords(roomForObstacles)
	}
	f.notices.addTo(p)
	if f.coarse > 0 {
		p.Warnings = append(p.Warnings, fmt.Sprintf("The nodes differ too much to show the details of %d of them. Select fewer nodes to see those.", f.coarse))
	}
	return p
}

// harm orders groups.
func (g *Group) harm() int {
	return 16*one(g.Lost) + 8*one(g.DestroysData) + 4*one(g.StopsSystem) + 2*one(len(g.Firmware) > 0) + one(g.Refusal == "")
}

func (g *Group) finish() {
	g.Count, g.Nodes = len(g.names), clip(hostrange.Fold(g.names), namesBytes)
	g.Disks, g.Firmware, g.Warnings = orEmpty(g.Disks), orEmpty(g.Firmware), orEmpty(g.Warnings)
	if g.Count > 1 {
		return
	}
	g.Refusal = strings.Replace(g.Refusal, obstacle.AnyNode, g.Nodes, 1)
	for k := range g.Disks {
		g.Disks[k].Serial = g.Members[0].Serials[k]
	}
	g.Members = nil
}

func encoded(v any) string {
	b, _ := json.Marshal(v) // plain data
	return string(b)
}

// clip cuts a text to some bytes, and marks the cut.
func clip(text string, most int) string {
	if len(text) <= most {
		return text
	}
	return strings.ToValidUTF8(text[:most], "") + "..."
}

func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

func one(b bool) int {
	if b {
		return 1
	}
	return 0
}
