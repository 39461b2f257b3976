// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
)

func TestOneImageGoesToOneKindOfMachine(t *testing.T) {
	x10, x11 := node.Summary{Vendor: "Supermicro", Model: "Super Server", BoardID: "0x86d"}, node.Summary{Vendor: "Supermicro", Model: "Super Server", BoardID: "0x9ad"}
	generic, dell := node.Summary{Vendor: "Supermicro", Model: "Super Server"}, node.Summary{Vendor: "Dell Inc.", Model: "R750", PartNumber: "0PJ80MA02"}
	adapter := func(model string) node.Summary {
		return node.Summary{Model: "M", Firmware: []node.FirmwareVersion{{Component: "nic:1", Version: "1.0", Device: model}}}
	}
	for _, c := range []struct {
		machines         []node.Summary
		warning, refusal string
	}{
		{[]node.Summary{dell, {Vendor: "DELL", Model: "r750", PartNumber: "0PJ80MA03"}}, "", ""},
		{[]node.Summary{{Vendor: "HPE", Model: "DL360"}, {Vendor: "Hewlett Packard Enterprise", Model: "DL360"}}, "", ""},
		{[]node.Summary{x10, x10}, "", ""},
		{[]node.Summary{generic}, "", ""},
		{[]node.Summary{generic, generic}, "unknown or generic, so check that the image suits them all: n[0-1].", ""},
		{[]node.Summary{dell, {Model: "To be filled by O.E.M."}, {}}, ": n[1-2].", ""},
		{[]node.Summary{generic, x10, x11}, "", "n1 and n2 have different boards"},
		{[]node.Summary{dell, {Vendor: "ASRock", Model: "To be filled by O.E.M."}}, "", "different vendors"},
		{[]node.Summary{dell, {Vendor: "Dell", Model: "R650"}}, "", "different models"},
		{[]node.Summary{{PartNumber: "SYS-1"}, {PartNumber: "SYS-2"}}, "", "different part numbers"},
		{[]node.Summary{adapter("ConnectX-6"), adapter("E810")}, "", "different network adapters"},
	} {
		var targets []inventory.JobTarget
		nodes := map[string]*node.Node{}
		for i := range c.machines {
			name := fmt.Sprint("n", i)
			targets, nodes[name] = append(targets, inventory.JobTarget{UUID: name}), &node.Node{Name: name, Hardware: &c.machines[i]}
		}
		find := func(uuid string) *node.Node { return nodes[uuid] }
		warning, err := Update{"component": "nic:1"}.CheckModels(targets, find)
		if c.refusal != "" {
			require.ErrorContains(t, err, c.refusal)
			c.warning = c.refusal
			warning, err = Update{"component": "nic:1", mixedModels: true}.CheckModels(targets, find)
		}
		require.NoError(t, err)
		assert.Contains(t, warning, c.warning)
		assert.Equal(t, c.warning == "", warning == "", "%v: %s", c.machines, warning)
	}
}

func TestTheWantedVersionDecidesWhichNodesAreUpdated(t *testing.T) {
	u, targets := Update{"component": "bmc", "version": "2.72", mixedModels: true}, []inventory.JobTarget{{UUID: "n"}}
	admit := func(n *node.Node) error {
		return u.Admit(drivers, targets, false, func(string) *node.Node { return n })
	}

	current := server("n", node.Active, "iLO 5 v2.72")
	assert.True(t, u.Installed(current))
	require.NoError(t, admit(current), "it needs no confirmation")
	require.NoError(t, u.Verify(current))
	assert.False(t, Update{"component": "bmc"}.Installed(current))
	current.Hardware.Inventory = node.PackComponents([]node.Component{{Name: "bmc", Version: "2.72", Pending: "3.00"}})
	assert.False(t, u.Installed(current), "another version is about to replace it")

	for reported, failure := range map[string]string{"3.00": `has version "3.00"`, "nil": "is not known"} {
		other := server("n", node.Manageable, reported)
		assert.False(t, u.Installed(other))
		require.NoError(t, admit(other))
		require.ErrorContains(t, u.Verify(other), failure)
		body, err := u.Request(drivers, other, targets[0])
		require.NoError(t, err)
		assert.Contains(t, string(body), `[{"component":"bmc","version":"2.72"}]`)
	}

	lenovo := server("n", node.Manageable, "AFBT20K")
	require.ErrorContains(t, admit(lenovo), `n: its version "AFBT20K" cannot be compared`)
	_, err := u.Request(drivers, lenovo, targets[0])
	require.ErrorContains(t, err, "cannot be compared")
}

func TestAFreeNodeIsLeftToWhoeverTakesItFirst(t *testing.T) { // F3
	n, targets := server("n", node.Available, "1"), []inventory.JobTarget{{UUID: "n"}}
	require.NoError(t, Update{}.Admit(drivers, targets, true, func(string) *node.Node { return n }))
	for why, take := range map[string]func(*node.Node){
		"reserved":        func(n *node.Node) { n.InstanceUUID = "i" },
		"taken out since": func(n *node.Node) { n.ProvisionState = node.Manageable },
		"confirm_active":  func(n *node.Node) { n.ProvisionState = node.Active },
	} {
		taken := n.Clone()
		take(taken)
		_, err := Update{}.Request(drivers, taken, targets[0])
		assert.ErrorContains(t, err, why)
	}
}

func TestACensusCountsTheReasonsOfThePlan(t *testing.T) {
	c, asked := NewCensus(drivers), 0
	c.Planned = func(n *node.Node) string {
		asked++
		return map[string]string{"n3": "The BMC takes no image."}[n.Name]
	}
	for i, state := range []node.State{node.Available, node.Enroll, node.Enroll, node.Available} {
		c.Add(server(fmt.Sprint("n", i), state, "1"), true)
	}
	v := c.Report().Groups[0].Versions[0]
	assert.Equal(t, "n0", v.UpdatableNodes)
	assert.Equal(t, []Refusal{{`Not updated: in state "enroll"; run "ferrite node provision manage" first.`, 2, "n[1-2]"}, {"The BMC takes no image.", 1, "n3"}}, v.Refusals)
	assert.Equal(t, 2, asked)
}
