// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recognize

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
)

var drivers = node.Drivers{"ipmi": {Kinds: []string{"power"}, Reach: node.Reach{Address: "address"}}}

const ownCard, otherCard = "00:11:22:00:00:01", "00:11:22:00:00:02"

func enrolled(name, serial, address string) *node.Node {
	return &node.Node{
		UUID: name, ProvisionState: node.Active, Interfaces: map[string]string{"power": "ipmi"},
		DriverInfo: map[string]any{"address": address}, Hardware: &node.Summary{Serial: serial},
	}
}

// machine returns the inventory of an agent. disks are serial numbers.
func machine(serial, address, card string, disks ...string) map[string]any {
	var listed []any
	for _, disk := range disks {
		listed = append(listed, map[string]any{"name": "/dev/" + disk, "serial": disk, "size": 1e12})
	}
	return map[string]any{
		"system_vendor": map[string]any{"serial_number": serial}, "bmc_address": address,
		"interfaces": []any{map[string]any{"mac_address": card}}, "disks": listed,
	}
}

// index finds more than it is asked for, as the real one may.
type index []*node.Node

func (x index) Holders(*node.Node, ...node.Identity) []*node.Node { return x }

func (x index) AtAddress(ip netip.Addr) []*node.Node {
	return slices.DeleteFunc(slices.Clone(x), func(n *node.Node) bool { return drivers.BMCAddress(n) != ip })
}

// around puts a node among others, the first of which has otherCard.
func around(n *node.Node, was map[string]any, others ...*node.Node) inventory.Around {
	at := inventory.Around{Node: n, Ports: []*inventory.Port{{Address: ownCard}}}
	if was != nil {
		at.Hardware = &inventory.Hardware{Inventory: was}
	}
	at.Machines = index(others)
	at.PortHolder = func(mac string) *node.Node {
		if mac == otherCard && others != nil {
			return others[0]
		}
		return nil
	}
	return at
}

func TestOnlyAContradictionStopsAnAgent(t *testing.T) { // D1
	const own, next, hidden = "10.0.0.1", "10.0.0.2", "192.168.0.120"
	inspected := machine("A", own, ownCard, "a1", "a2")
	b := []*node.Node{enrolled("b", "B", next)}
	rack := []*node.Node{enrolled("b", "SAME", next), enrolled("c", "SAME", "10.0.0.3")}
	with := func(change func(*node.Node)) []*node.Node {
		other := enrolled("b", "B", next)
		change(other)
		return []*node.Node{other}
	}
	for name, c := range map[string]struct {
		was, now map[string]any
		others   []*node.Node
		serial   string // by the node's BMC
		stop     string
	}{
		"nothing has changed":          {was: inspected, now: inspected, others: b},
		"nothing is known":             {now: machine("X", "", ownCard, "x"), others: b},
		"a BMC behind NAT":             {now: machine("X", hidden, ownCard, "x"), others: b},
		"NAT, with a foreign address":  {now: machine("A", next, ownCard, "x"), others: b, serial: "a"},
		"NAT, as it was inspected":     {was: machine("", next, ownCard), now: machine("", next, ownCard), others: b},
		"all parts but the board":      {was: inspected, now: machine("A", hidden, otherCard, "x"), others: b},
		"a board with its card":        {was: inspected, now: machine("X", hidden, "00:11:22:00:00:09", "a1", "a2")},
		"a placeholder on a new board": {was: inspected, now: machine("Default string", "", ownCard)},
		"a rack's number on it":        {was: inspected, now: machine("SAME", own, ownCard, "a1", "a2"), others: rack},
		"a sibling's chassis":          {now: machine("B", own, ownCard, "x"), others: b},
		"an address without a login":   {now: machine("X", next, ownCard), others: with(func(n *node.Node) { n.Unproven, n.PlacedOwner = true, "red" })},
		"the BMC of a child":           {now: machine("X", next, ownCard), others: with(func(n *node.Node) { n.ParentNode = "a" })},
		"a project's serial number":    {was: inspected, now: machine("B", own, ownCard, "a1"), others: with(func(n *node.Node) { n.PlacedOwner = "red" })},

		"another serial number":      {was: inspected, now: machine("X", "", ownCard), stop: "on another machine"},
		"one disk came with a card":  {was: inspected, now: machine("X", "", ownCard, "a1", "x"), stop: "on another machine"},
		"another node's board":       {was: inspected, now: machine("B", own, ownCard, "x"), others: b, stop: "machine of node b"},
		"another node's BMC":         {now: machine("X", next, ownCard), others: b, stop: "machine of node b"},
		"an unverified node's BMC":   {now: machine("X", next, ownCard), others: with(func(n *node.Node) { n.ProvisionState = node.Enroll }), stop: "machine of node b"},
		"a default seen only once":   {was: inspected, now: machine("A", next, ownCard, "x"), others: b, stop: "machine of node b"},
		"an address given up since":  {was: machine("", next, ownCard, "a1"), now: machine("", next, ownCard, "x"), others: b, stop: "machine of node b"},
		"another node's card":        {now: machine("X", own, otherCard), others: b, serial: "X", stop: "machine of node b"},
		"a rack's number hides none": {was: machine("SAME", own, ownCard, "a1"), now: machine("SAME", hidden, ownCard, "x"), others: rack, stop: "on another machine"},
	} {
		n := enrolled("a", cmp.Or(c.serial, "BY-BMC"), own)
		_, err := Compare(around(n, c.was, c.others...), drivers, c.now)
		if c.stop == "" {
			require.NoError(t, err, name)
			continue
		}
		require.ErrorContains(t, err, c.stop, name)
		if strings.Contains(err.Error(), "which is in use") {
			n.DriverInfo[node.AcceptAgentKey] = read(c.now).mark()
			_, err = Compare(around(n, c.was, c.others...), drivers, c.now)
			require.ErrorContains(t, err, "cannot accept that machine", name)
			free := c.others[0].Clone()
			free.ProvisionState = node.Available
			c.others, n.DriverInfo[node.AcceptAgentKey] = []*node.Node{free}, nil
			_, err = Compare(around(n, c.was, c.others...), drivers, c.now)
			require.ErrorContains(t, err, c.stop, name)
		}
		n.DriverInfo[node.AcceptAgentKey] = node.StrayOf(err).Mark
		_, err = Compare(around(n, c.was, c.others...), drivers, c.now)
		require.NoError(t, err, name)
		_, err = Compare(around(n, inspected), drivers, machine("THIRD", "", ownCard))
		assert.Error(t, err, "%s: only that machine is accepted", name)
	}
}

func TestPortsFromABMCsListConfirmNothing(t *testing.T) {
	n := enrolled("a", "A", "10.0.0.1")
	at := around(n, machine("A", "10.0.0.1", ownCard, "a1"))
	at.Ports = append(at.Ports, &inventory.Port{Address: otherCard})
	other := machine("X", "10.0.0.1", otherCard, "x")
	seen, err := Compare(at, drivers, other)
	require.NoError(t, err, "an operator has given the node that port")
	assert.Contains(t, seen.Note, "new board")
	n.DriverInternalInfo = map[string]any{node.PreCreatedPorts: []any{otherCard}}
	_, err = Compare(at, drivers, other)
	assert.Error(t, err)
}

// Release 0.5.0 has stored these in driver_info.
func TestTheMarkOfAMachineStays(t *testing.T) {
	assert.Equal(t, "m-d81c7c69ca", read(machine("X", "10.0.0.1", ownCard)).mark())
}

func TestMembersHoldTheWholeReport(t *testing.T) {
	whole := machine("OWN", "10.0.0.1", ownCard, "a")
	whole["bmc_v6address"] = "2001:db8::1"
	some := map[string]any{}
	for _, name := range Members {
		some[name] = whole[name]
	}
	assert.Equal(t, read(whole), read(some))
}
