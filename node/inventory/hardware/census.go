// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"cmp"
	"encoding/binary"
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
	// Brief leaves out which nodes can be updated, and may end a version's host ranges after briefRanges characters.
	Brief bool

	drivers node.Drivers
	members []member
	groups  map[groupKey]*tally
	ranges  map[uint64]Version // by a hash of their nodes, since most components of a model divide its nodes alike
	seed    maphash.Seed
}

const briefRanges = 120

type member struct {
	*node.Node
	withModel bool
	known     bool   // it has a version
	reason    string // why a job would refuse it now; "" = it would not
}

// nodeSet has indexes of members, in rising order. A large fleet has millions of components.
type nodeSet []int32

type groupKey struct{ vendor, model, kind, device string }

type tally struct {
	key        groupKey
	component  string
	count      int
	changeable bool  // on some node it is not read-only
	last       int32 // a node with two adapters of one model counts once
	byVersion  map[string]*nodeSet
}

// NewCensus returns an empty census.
func NewCensus(drivers node.Drivers) *Census {
	return &Census{drivers: drivers, groups: map[groupKey]*tally{}, ranges: map[uint64]Version{}, seed: maphash.MakeSeed()}
}

// Add includes a node. withModel is false if the reader may not see its inventory.
func (c *Census) Add(n *node.Node, withModel bool) {
	c.members = append(c.members, member{Node: n, withModel: withModel})
}

// byModel divides the members by the part of their groups' keys that names a model.
func (c *Census) byModel() map[groupKey]nodeSet {
	models := map[groupKey]nodeSet{}
	for i, m := range c.members {
		var model groupKey
		if m.withModel {
			model.vendor, model.model = m.Summary().Vendor, m.Summary().Model
		}
		models[model] = append(models[model], int32(i))
	}
	return models
}

// count puts a member into the groups of its components, and returns those. It mostly has the groups of the member before it, in their order.
func (c *Census) count(index int32, model groupKey, before []*tally) []*tally {
	s := c.members[index].Summary()
	tallies := before[:0]
	known, left := false, len(s.Firmware) // those come first
	for f := range s.Components() {
		if left--; f.Version == "" {
			continue
		}
		if known = true; left < 0 && !c.All {
			break
		}
		key := groupKey{model.vendor, model.model, f.Name, f.Label}
		if node.IsNIC(f.Name) { // its ID is often a serial number
			key.kind = node.AnyNIC
		}
		t := c.tallyOf(key, before[min(len(tallies), len(before)):])
		t.add(index, f)
		tallies = append(tallies, t)
	}
	c.members[index].known = known
	return tallies
}

// tallyOf returns the tally of a group. It is probably the first of likely, which are of the same model.
func (c *Census) tallyOf(key groupKey, likely []*tally) *tally {
	if len(likely) > 0 && likely[0].key.kind == key.kind && likely[0].key.device == key.device {
		return likely[0]
	}
	if c.groups[key] == nil {
		c.groups[key] = &tally{key: key, last: -1, byVersion: map[string]*nodeSet{}}
	}
	return c.groups[key]
}

func (t *tally) add(index int32, f node.Component) {
	if t.count == 0 {
		t.component = f.Name
	} else if t.component != f.Name {
		t.component = t.key.kind
	}
	if t.last != index {
		t.last, t.count = index, t.count+1
	}
	nodes := t.byVersion[f.Version]
	if nodes == nil {
		nodes = new(nodeSet)
		t.byVersion[f.Version] = nodes
	}
	*nodes = append(*nodes, index)
	t.changeable = t.changeable || !f.ReadOnly
}

// Report ends the census.
func (c *Census) Report() Report {
	slices.SortStableFunc(c.members, namedFirst)
	for model, nodes := range c.byModel() {
		var before []*tally
		for _, index := range nodes {
			before = c.count(index, model, before)
		}
	}
	var unknown, incomplete []*node.Node
	for i, m := range c.members {
		if !m.known {
			unknown = append(unknown, m.Node)
		} else if m.Summary().Partial {
			incomplete = append(incomplete, m.Node)
		}
		if m.known && !c.Brief {
			c.members[i].reason = c.reason(m.Node)
		}
	}

	r := Report{Groups: []Group{}, Unknown: RangeOf(unknown), Incomplete: RangeOf(incomplete)}
	for key, t := range c.groups {
		g := Group{Vendor: key.vendor, Model: key.model, Component: t.component, Device: key.device, Count: t.count, ReadOnly: !t.changeable}
		for version, nodes := range t.byVersion {
			g.Versions = append(g.Versions, c.sharedVersion(version, slices.Compact(*nodes)))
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

// namedFirst is the order of host ranges.
func namedFirst(a, b member) int {
	if a.Name == "" || b.Name == "" {
		return len(b.Name) - len(a.Name)
	}
	return hostrange.Compare(a.Name, b.Name)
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
func (c *Census) sharedVersion(version string, nodes nodeSet) Version {
	packed, _ := binary.Append(nil, binary.LittleEndian, []int32(nodes)) // numbers always fit
	hash := maphash.Bytes(c.seed, packed)
	v, found := c.ranges[hash]
	if !found {
		v = c.version(nodes)
		c.ranges[hash] = v
	}
	v.Version = version
	return v
}

func (c *Census) version(nodes nodeSet) Version {
	if c.Brief {
		return Version{Count: len(nodes), Nodes: c.foldFirst(nodes), Odd: true}
	}

	v := Version{Count: len(nodes), Nodes: c.fold(nodes), Odd: true}
	v.Refusals = c.refusals(nodes, v.Nodes)
	nodes = slices.DeleteFunc(nodes, func(i int32) bool { return c.members[i].reason != "" })
	if v.Updatable, v.UpdatableNodes = len(nodes), v.Nodes; v.Updatable < v.Count {
		v.UpdatableNodes = c.fold(nodes)
	}
	for _, i := range nodes {
		if c.members[i].ProvisionState == node.Active {
			v.Active++
		}
	}
	return v
}

// foldFirst folds as many of the first nodes as fill briefRanges characters.
func (c *Census) foldFirst(nodes nodeSet) string {
	for taken := 24; ; taken *= 4 {
		if ranges := c.fold(nodes[:min(taken, len(nodes))]); taken >= len(nodes) || len(ranges) > briefRanges {
			return ranges
		}
	}
}

func (c *Census) fold(set nodeSet) string {
	nodes := make([]*node.Node, len(set))
	for i, index := range set {
		nodes[i] = c.members[index].Node
	}
	return fold(nodes)
}

// fold writes nodes as a selector. Those without a name follow by UUID.
func fold(nodes []*node.Node) string {
	var uuids []string
	names := make([]string, 0, len(nodes))
	for _, n := range nodes {
		if n.Name == "" {
			uuids = append(uuids, n.UUID)
		} else {
			names = append(names, n.Name)
		}
	}
	return strings.Trim(hostrange.Fold(names)+","+strings.Join(uuids, ","), ",")
}
