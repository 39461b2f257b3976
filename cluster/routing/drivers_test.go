// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster"
	"ferrite/node"
)

func withTypes(types ...string) string { return cluster.Drivers{cluster.Hardware: types}.Encode() }

func withNetworks(names ...string) string {
	return cluster.Drivers{cluster.Hardware: {"ipmi"}, "network": names}.Encode()
}

func placing(absent []cluster.Member, members ...cluster.Member) *Placement {
	p := &Placement{self: "c1", drivers: skills}
	p.Set(cluster.NewView(1, members).ByDriver(absent))
	return p
}

// ownersOf places 60 nodes of a hardware type and a network interface.
func ownersOf(p *Placement, driver, network string) (each []string) {
	for i := range 60 {
		each = append(each, p.Owner(&node.Node{UUID: fmt.Sprint(i), Created: 1, Driver: driver, Interfaces: map[string]string{"network": network}}))
	}
	return each
}

func distinct(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

func TestNodesGoToConductorsWithTheirDrivers(t *testing.T) { // L4
	p := placing(nil,
		cluster.Member{Name: "c1", Drivers: withNetworks("noop", "neutron")},
		cluster.Member{Name: "c2", Drivers: withNetworks("noop")},
		cluster.Member{Name: "c3", Drivers: withTypes("redfish")},
		cluster.Member{Name: "c4", Drivers: withTypes("idrac"), Group: "rack7"},
	)
	for _, row := range []struct {
		why, driver, network string
		want                 []string
	}{
		{"by hardware type", "redfish", "noop", []string{"c3"}},
		{"by interface", "ipmi", "neutron", []string{"c1"}},
		{"two have the drivers", "ipmi", "noop", []string{"c1", "c2"}},
		{"a new node has yet to get its interface", "ipmi", "", []string{"c1", "c2"}},
		{"an interface that is disabled everywhere leaves the others in use", "ipmi", "flat", []string{"c1", "c2"}},
		{"all keep the records of a type that only another group has", "idrac", "noop", []string{"c1", "c2", "c3"}},
	} {
		assert.Equal(t, row.want, distinct(ownersOf(p, row.driver, row.network)), row.why)
	}
}

func TestPlacementIgnoresDriversThatMakeNoDifference(t *testing.T) { // L4
	all := withTypes("ipmi", "redfish")
	released := ownersOf(placing(nil, cluster.Member{Name: "c1"}, cluster.Member{Name: "c2"}, cluster.Member{Name: "c3"}), "redfish", "")
	for why, drivers := range map[string][3]string{"all have the same": {all, all, all}, "the letter of c3 is missing": {all, all, ""}} {
		p := placing(nil, cluster.Member{Name: "c1", Drivers: drivers[0]}, cluster.Member{Name: "c2", Drivers: drivers[1]}, cluster.Member{Name: "c3", Drivers: drivers[2]})
		assert.Equal(t, released, ownersOf(p, "redfish", ""), why)
		n := &node.Node{UUID: "a", Driver: "redfish"}
		assert.Zero(t, testing.AllocsPerRun(10, func() { p.Owner(n) }), why)
	}
}

func TestAJoiningMemberMovesNoNode(t *testing.T) { // L4
	for why, drivers := range map[string]string{"its letter is missing": "", "it brings better drivers": withNetworks("flat")} {
		p := placing(nil,
			cluster.Member{Name: "c1", Drivers: withNetworks("noop")},
			cluster.Member{Name: "c2", Drivers: withTypes("redfish")},
			cluster.Member{Name: "c3", Drivers: drivers, Joining: true},
		)
		assert.Equal(t, []string{"c1"}, distinct(ownersOf(p, "ipmi", "flat")), why)
	}
}

func TestFlowsWaitForAnAbsentConductor(t *testing.T) { // L4
	c1, c2 := cluster.Member{Name: "c1", Drivers: withNetworks("noop")}, cluster.Member{Name: "c2", Drivers: withNetworks("noop", "neutron")}
	p := placing([]cluster.Member{c2}, c1)
	assert.Equal(t, []string{"c1"}, distinct(ownersOf(p, "ipmi", "noop")))
	n := &node.Node{Driver: "ipmi", Interfaces: map[string]string{"network": "neutron"}, Paused: &node.Intent{}}
	assert.Empty(t, p.Owner(n))
	require.ErrorContains(t, p.Unserved("x", n), "network interface neutron")
	require.ErrorContains(t, p.Unserved("x", n), "No valid host was found")
	require.ErrorContains(t, p.Unserved("x", n), "last enabled on c2")
	assert.False(t, p.View().Same(placing(nil, c1).View()), "an eviction places the nodes anew")

	starting := c2
	starting.Joining = true
	p = placing([]cluster.Member{c2}, c1, starting)
	assert.Empty(t, p.Owner(n))
	assert.NoError(t, p.Unserved("x", n), "the client is asked to try again instead")
}

func TestACordonedMemberKeepsItsShareOfADriver(t *testing.T) {
	ms := []cluster.Member{{Name: "c1", Drivers: withTypes("ipmi", "redfish")}, {Name: "c2", Drivers: withTypes("ipmi")}, {Name: "c3", Drivers: withTypes("ipmi", "redfish")}}
	before := placing(nil, ms...)
	for i := range ms {
		cordoned := slices.Clone(ms)
		cordoned[i].Cordoned, cordoned[i].Kept = true, before.View().Hold(ms[i].Name, 5)
		for _, driver := range []string{"ipmi", "redfish"} {
			assert.Equal(t, ownersOf(before, driver, ""), ownersOf(placing(nil, cordoned...), driver, ""), "%s with %s cordoned", driver, ms[i].Name)
		}
	}
}

func TestAPatchGoesToTheConductorWithItsDrivers(t *testing.T) { // S6
	redfish := func(power string) string {
		return cluster.Drivers{cluster.Hardware: {"redfish"}, "power": {power}}.Encode()
	}
	h := &Hop{Place: placing(
		[]cluster.Member{{Name: "c4", Drivers: redfish("ipmitool")}},
		cluster.Member{Name: "c1", Drivers: withNetworks("noop")}, cluster.Member{Name: "c2", Drivers: withNetworks("neutron")}, cluster.Member{Name: "c3", Drivers: redfish("redfish")},
	)}
	n := &node.Node{Driver: "ipmi", Interfaces: map[string]string{"power": "ipmitool", "network": "noop"}}
	switched := &node.Node{Driver: "ipmi", Interfaces: maps.Clone(n.Interfaces)}
	switched.Interfaces["network"] = "neutron"
	assert.Equal(t, "c2", h.Place.Owner(h.as(n, node.UpdateNode{Want: switched, Changed: []string{"network_interface"}})))
	reset := node.UpdateNode{Want: &node.Node{Driver: "redfish", Interfaces: n.Interfaces}, Changed: []string{"driver"}, ResetInterfaces: true}
	assert.Equal(t, "c3", h.Place.Owner(h.as(n, reset)), "the old interfaces no longer count")
}

func TestOnlyConductorsWithANodesDriversMustAgreeOnItsFlow(t *testing.T) {
	p := placing(nil, cluster.Member{Name: "c1", Drivers: withNetworks("noop", "neutron"), FlowParts: "a"}, cluster.Member{Name: "c2", Drivers: withNetworks("noop")})
	require.NoError(t, p.PartsDiffer(&node.Node{Driver: "ipmi", Interfaces: map[string]string{"network": "neutron"}}))
	require.Error(t, p.PartsDiffer(&node.Node{Driver: "ipmi", Interfaces: map[string]string{"network": "noop"}}))
}

func TestAConductorWithTheHardwareTypeStandsIn(t *testing.T) { // L4
	member := func(name, power, vendor string) cluster.Member {
		d := cluster.Drivers{cluster.Hardware: {"ipmi"}, "power": {power}, "vendor": {vendor}}
		return cluster.Member{Name: name, Drivers: d.Encode()}
	}
	noPower := member("c1", "fake", "ipmitool")
	noVendor := member("c2", "ipmitool", "no-vendor")
	down := []cluster.Member{member("c3", "ipmitool", "ipmitool")}
	cut := down[0]
	cut.Cut = true

	for why, row := range map[string]struct {
		place      *Placement
		verb, want string
	}{
		"power counts most":               {placing(down, noPower, noVendor), "", "c2"},
		"its conductor has lost the log":  {placing(nil, noVendor, cut), "", "c2"},
		"maintenance needs no interface":  {placing(down, noPower), "", "c1"},
		"a power action is taken over":    {placing(down, noVendor), node.VerbPower, "c2"},
		"a power action needs its driver": {placing(down, noPower), node.VerbPower, ""},
		"a flow waits":                    {placing(down, noVendor), node.VerbDeploy, ""},
		"the hardware type is missing":    {placing(down, cluster.Member{Name: "c1", Drivers: withTypes("redfish")}), "", ""},
	} {
		n := &node.Node{Driver: "ipmi", Interfaces: map[string]string{"power": "ipmitool", "vendor": "ipmitool"}}
		if row.verb != "" {
			n.Intent = &node.Intent{Verb: row.verb}
		}
		assert.Equal(t, row.want, row.place.ownerFor(n, node.SetMaintenance{}), why)
		assert.Empty(t, row.place.ownerFor(n, node.SetProvision{}), why)
	}
}
