// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"

	"ferrite/node"
	"ferrite/node/inventory/outlets"
)

// twin is a node whose machine other nodes have too, with all that their texts depend on.
type twin struct {
	uuid, owner, lessee string
	contends            bool
}

func twinOf(n *node.Node) twin { return twin{n.UUID, n.PlacedOwner, n.Lessee, n.Contends()} }

func contenders(all []twin) []twin {
	return slices.DeleteFunc(slices.Clone(all), func(t twin) bool { return !t.contends })
}

// Shared says why the power sync must not switch n's machine, "" = it may. The text is for n's record, so it names another node only if
// n's owner sees it (A2).
func (e *SharedBMCs) Shared(n *node.Node) string {
	return e.describe(n, e.others(n, (*node.Node).Contends), n.MayName)
}

// Warning describes the other nodes with n's machine to a caller, "" = there are none. It covers those that the caller sees, in any
// state, and of the rest only those that n's record mentions.
func (e *SharedBMCs) Warning(n *node.Node, sees func(*node.Node) bool) string {
	return e.describe(n, e.others(n, func(o *node.Node) bool { return sees(o) || n.LoggedIn() && o.Contends() }), sees)
}

// others returns the other nodes that have n's machine, or are likely to, and that keep accepts.
func (e *SharedBMCs) others(n *node.Node, keep func(*node.Node) bool) []*node.Node {
	found := e.atSameAddress(n, keep)
	certain, likely := e.otherWays(n)
	for _, other := range slices.Concat(certain, e.atSameOutlet(n), likely) {
		if keep(other) {
			found = append(found, other)
		}
	}
	return found
}

// putOutlets notes the outlet of a node, nil = it is gone, and returns the nodes that may share or have shared it. mu is held.
func (e *SharedBMCs) putOutlets(uuid string, n *node.Node) []string {
	before, now := e.outlets.Place(uuid), outlets.Of(e.drivers, n)
	e.outlets.Put(uuid, now)
	return append(e.outlets.Overlapping(uuid, before), e.outlets.Overlapping(uuid, now)...)
}

// atSameOutlet returns the nodes that have n's outlet under another spelling, or in a list.
func (e *SharedBMCs) atSameOutlet(n *node.Node) (found []*node.Node) {
	place := outlets.Of(e.drivers, n)
	if place == "" {
		return nil
	}
	e.mu.RLock()
	uuids := e.outlets.Overlapping(n.UUID, place)
	e.mu.RUnlock()

	lists := func(o *node.Node) bool { return e.ListsOutlets != nil && e.ListsOutlets(o) }
	shares := func(o *node.Node) bool { return lists(n) || lists(o) || place.SameSystem(outlets.Of(e.drivers, o)) }
	for _, uuid := range uuids {
		if other, ok := e.store.Node(uuid); ok && shares(other) {
			found = append(found, other)
		}
	}
	return found
}

// MissingPort reports whether n's record says that it shares a machine, and a port might tell it from another node.
func (e *SharedBMCs) MissingPort(n *node.Node) bool {
	return n.Shared != "" && e.missingPort(n, e.others(n, (*node.Node).Contends))
}

// missingPort reports whether only one of n and another node of its outlet has a port.
func (e *SharedBMCs) missingPort(n *node.Node, others []*node.Node) bool {
	hasPort := outlets.Of(e.drivers, n).HasPort()
	return slices.ContainsFunc(others, func(o *node.Node) bool { return outlets.Of(e.drivers, o).HasPort() != hasPort })
}

// atSameAddress returns those of them that have n's address, oldest first.
func (e *SharedBMCs) atSameAddress(n *node.Node, keep func(*node.Node) bool) (found []*node.Node) {
	at := e.drivers.MachineOf(n)
	if at == "" {
		return nil
	}
	machine, id := xxhash.Sum64String(at), xxhash.Sum64String(n.UUID)
	e.mu.RLock()
	count, listed := e.nodes[machine], e.twins[machine]
	alone := count == 0 || count == 1 && e.where[id] == machine
	e.mu.RUnlock()
	if alone {
		return nil
	}
	add := func(o *node.Node) bool {
		if o.UUID != n.UUID && keep(o) && e.drivers.MachineOf(o) == at {
			found = append(found, o)
		}
		return true
	}
	if len(listed) != int(count) { // they are not listed yet
		e.store.Nodes(nil, add)
		return found
	}
	for _, t := range listed {
		if o, ok := e.store.Node(t.uuid); ok {
			add(o)
		}
	}
	return found
}

func (e *SharedBMCs) describe(n *node.Node, others []*node.Node, mayName func(*node.Node) bool) string {
	if len(others) == 0 {
		return ""
	}
	text := "BMC " + strings.TrimSuffix(e.drivers.Endpoint(n), ":0") + e.drivers.Behind(n)
	if n.Resolved != "" {
		text += " (" + n.Resolved + ")"
	}
	effect := ": operations on one drive the other too"
	if slices.ContainsFunc(others, (*node.Node).Contends) {
		effect += ", and the power sync leaves the machine as it is"
	}
	named := slices.DeleteFunc(slices.Clone(others), func(o *node.Node) bool { return !mayName(o) })
	if len(named) == 0 {
		return text + " is also that of a node outside this project" + effect + ". Correct driver_info, or ask an operator, to whom validate names that node."
	}
	if _, likely := e.otherWays(n); slices.ContainsFunc(likely, func(o *node.Node) bool { return o.UUID == named[0].UUID }) {
		return text + " reports the serial number or GUID of node " + named[0].UUID + ", so the power sync switches neither. " +
			"If they have one machine, delete one node. If they have two, inspect both with an agent, or give both the same driver."
	}
	text += " is also that of node " + named[0].UUID
	if len(named) > 1 {
		text += " and of " + strconv.Itoa(len(named)-1) + " more"
	}
	if e.missingPort(n, named) {
		return text + effect + ". One of them has no plugin_port, so give both their ports."
	}
	return text + effect + ". Correct driver_info, or delete the node that is one too many."
}

// SameMachine implements node.Kin. It leaves out the nodes that are only likely to have the machine, so these refuse no request.
func (e *SharedBMCs) SameMachine(n *node.Node) []*node.Node {
	certain, _ := e.otherWays(n)
	return slices.Concat(e.atSameAddress(n, func(*node.Node) bool { return true }), certain, e.atSameOutlet(n))
}

// SameBMC implements node.Kin.
func (e *SharedBMCs) SameBMC(n *node.Node) (found []*node.Node) {
	machine := e.drivers.MachineOf(n)
	if machine == "" {
		return nil
	}
	bmc := node.BMCOf(machine)
	e.mu.RLock()
	listed := slices.Clone(e.behind[xxhash.Sum64String(bmc)])
	e.mu.RUnlock()
	for _, uuid := range listed {
		other, ok := e.store.Node(uuid)
		if !ok || uuid == n.UUID {
			continue
		}
		if at := e.drivers.MachineOf(other); at != machine && node.BMCOf(at) == bmc {
			found = append(found, other)
		}
	}
	return found
}
