// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"

	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/node/inventory/fwversion"
)

// Report is the firmware of many nodes. Groups with several versions come first.
type Report struct {
	Groups     []Group   `json:"groups"`
	Unknown    NodeRange `json:"unknown"`    // nodes without any known version
	Incomplete NodeRange `json:"incomplete"` // other nodes, whose BMC has a firmware inventory that was not read in full
}

// Group is one component of one model. Its odd versions come first, the rarest at the top.
type Group struct {
	Vendor    string    `json:"vendor"`
	Model     string    `json:"model"`
	Component string    `json:"component"` // "nic" for network adapters whose IDs differ
	Device    string    `json:"device"`    // model of a network adapter
	Count     int       `json:"count"`
	Versions  []Version `json:"versions"`
	ReadOnly  bool      `json:"read_only,omitempty"` // all BMCs say that they cannot update it
}

// Version is the nodes of a group that run one version.
type Version struct {
	Version        string `json:"version"`
	Count          int    `json:"count"`
	Nodes          string `json:"nodes"`     // host ranges
	Odd            bool   `json:"odd"`       // another version is more common, or as common and newer
	Updatable      int    `json:"updatable"` // nodes that a firmware job would accept now
	UpdatableNodes string `json:"updatable_nodes"`
	Active         int    `json:"active"` // of the updatable ones

	Refusals []Refusal `json:"refusals,omitempty"` // why the others cannot be updated, the most common reason first
}

// NodeRange is a set of nodes as host ranges.
type NodeRange struct {
	Count int    `json:"count"`
	Nodes string `json:"nodes"`
}

// RangeOf returns nodes as host ranges.
func RangeOf(nodes []*node.Node) NodeRange { return NodeRange{len(nodes), fold(nodes)} }

// Census collects the firmware versions of nodes by model and component.
type Census struct {
	// Planned returns why the plan of an update refuses a node; "" = it does not. It is asked once for each node. nil = there are no plans.
	Planned func(*node.Node) string
	// All adds the components of the firmware inventory. They can make a report a hundred times as large.
	All bool

	reasons    map[*node.Node]string
	drivers    node.Drivers
	groups     map[groupKey]*tally
	unknown    []*node.Node
	incomplete []*node.Node
	ranges     map[uint64]Version // by a hash of their nodes, since most components of a model divide its nodes alike
	seed       maphash.Seed
}

type groupKey struct{ vendor, model, kind, device string }

type tally struct {
	component  string
	count      int
	changeable bool       // on some node it is not read-only
	last       *node.Node // a node with two adapters of one model counts once
	byVersion  map[string][]*node.Node
}

// NewCensus returns an empty census.
func NewCensus(drivers node.Drivers) *Census {
	return &Census{drivers: drivers, reasons: map[*node.Node]string{}, groups: map[groupKey]*tally{}, ranges: map[uint64]Version{}, seed: maphash.MakeSeed()}
}

// Add counts a node. withModel is false if the reader may not see its inventory.
func (c *Census) Add(n *node.Node, withModel bool) {
	s := n.Summary()
	known, left := false, len(s.Firmware) // those come first
	for f := range s.Components() {
		if left--; f.Version == "" {
			continue
		}
		if known = true; left < 0 && !c.All {
			break
		}
		key := groupKey{kind: f.Name, device: f.Label}
		if withModel {
			key.vendor, key.model = s.Vendor, s.Model
		}
		if node.IsNIC(f.Name) { // its ID is often a serial number
			key.kind = node.AnyNIC
		}
		t := c.groups[key]
		if t == nil {
			t = &tally{component: f.Name, byVersion: map[string][]*node.Node{}}
			c.groups[key] = t
		}
		if t.component != f.Name {
			t.component = key.kind
		}
		if t.last != n {
			t.last, t.count = n, t.count+1
		}
		t.byVersion[f.Version] = append(t.byVersion[f.Version], n)
		t.changeable = t.changeable || !f.ReadOnly
	}
	if !known {
		c.unknown = append(c.unknown, n)
	} else if s.Partial {
		c.incomplete = append(c.incomplete, n)
	}
}

// Report ends the census.
func (c *Census) Report() Report {
	r := Report{Groups: []Group{}, Unknown: RangeOf(c.unknown), Incomplete: NodeRange{len(c.incomplete), fold(c.incomplete)}}
	for key, t := range c.groups {
		g := Group{Vendor: key.vendor, Model: key.model, Component: t.component, Device: key.device, Count: t.count, ReadOnly: !t.changeable}
		for version, nodes := range t.byVersion {
			g.Versions = append(g.Versions, c.sharedVersion(version, slices.Compact(nodes)))
		}
		slices.SortFunc(g.Versions, func(a, b Version) int { return strings.Compare(a.Version, b.Version) })
		slices.SortStableFunc(g.Versions, rarerOrOlder)
		g.Versions[len(g.Versions)-1].Odd = false
		r.Groups = append(r.Groups, g)
	}
	slices.SortFunc(r.Groups, func(a, b Group) int {
		return cmp.Or(min(len(b.Versions), 2)-min(len(a.Versions), 2),
			strings.Compare(a.Vendor, b.Vendor), strings.Compare(a.Model, b.Model), strings.Compare(a.Component, b.Component), strings.Compare(a.Device, b.Device))
	})
	return r
}

func rarerOrOlder(a, b Version) int {
	if a.Count != b.Count {
		return a.Count - b.Count
	}
	if order := fwversion.Compare(a.Version, b.Version); order != fwversion.Incomparable {
		return int(order)
	}
	return 0
}

// sharedVersion is version, computed once for each set of nodes.
func (c *Census) sharedVersion(version string, nodes []*node.Node) Version {
	var h maphash.Hash
	h.SetSeed(c.seed)
	for _, n := range nodes {
		maphash.WriteComparable(&h, n)
	}
	v, found := c.ranges[h.Sum64()]
	if !found {
		v = c.version(version, nodes)
		c.ranges[h.Sum64()] = v
	}
	v.Version = version
	return v
}

func (c *Census) version(version string, nodes []*node.Node) Version {
	v := Version{Version: version, Count: len(nodes), Nodes: fold(nodes), Odd: true}
	v.Refusals = c.refusals(nodes)
	nodes = slices.DeleteFunc(nodes, func(n *node.Node) bool { return c.reason(n) != "" })
	if v.Updatable, v.UpdatableNodes = len(nodes), v.Nodes; v.Updatable < v.Count {
		v.UpdatableNodes = fold(nodes)
	}
	for _, n := range nodes {
		if n.ProvisionState == node.Active {
			v.Active++
		}
	}
	return v
}

// fold writes nodes as a selector. Those without a name follow by UUID.
func fold(nodes []*node.Node) string {
	var names, uuids []string
	for _, n := range nodes {
		if n.Name == "" {
			uuids = append(uuids, n.UUID)
		} else {
			names = append(names, n.Name)
		}
	}
	return strings.Trim(hostrange.Fold(names)+","+strings.Join(uuids, ","), ",")
}
