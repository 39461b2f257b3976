// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/inventory"
	"ferrite/node/rootdevice"
	"ferrite/persistence"
)

// erasing is hardware whose requests all erase the disks.
type erasing struct{ hardware }

func (erasing) Plan(n *node.Node, _ node.SetProvision) flowplan.Plan {
	return flowplan.Plan{Node: n, Flows: []flowplan.Flow{{OnDisks: []flowplan.DiskStep{{Work: node.ErasesDisks}}}}}
}

func TestAPlanNamesTheUserOfAVolumeOnlyToThoseWhoSeeItsInventory(t *testing.T) { // A2
	t.Parallel()
	for _, x := range []struct{ who, owner, lessee, want string }{
		{sysAdmin, "", "", "node prod"},
		{"admin@blue", "blue-id", "", "node prod"},
		{"admin@blue", "", "", "another node"},
		{"admin@blue", "", "blue-id", "another node"},
	} {
		prod := &node.Node{Name: "prod", PlacedOwner: x.owner, Lessee: x.lessee}
		c := newCloud(t, withJobs, func(cfg *httpapi.Config) {
			cfg.Hardware = erasing{}
			cfg.DiskUsers = func(*node.Node, *rootdevice.Device) []*node.Node { return []*node.Node{prod} }
		})
		disks := []any{map[string]any{"name": "/dev/sdb", "tran": "fc", "wwn": "0x6001"}}
		prod.ProvisionState = node.Active
		prod.Machine = &node.KnownMachine{Disks: node.DisksOf(disks)}
		c.put(persistence.KindOf[inventory.Hardware](), sharedID, &inventory.Hardware{UUID: sharedID, Inventory: map[string]any{"disks": disks}})
		plan := c.want(200, "POST", "/v1/x/plan", `{"verb":"provision","target":"manage","selector":"shared"}`, c.as(x.who)).text
		assert.Contains(t, plan, "/dev/sdb also belongs to "+x.want+",", x)
	}
}

// deploying is hardware whose requests all deploy.
type deploying struct{ hardware }

func (deploying) Plan(n *node.Node, _ node.SetProvision) flowplan.Plan {
	return flowplan.Plan{Node: n, Flows: []flowplan.Flow{{Kind: node.FlowDeploy}}}
}

func TestAPlanNamesCriticalProblemsOnlyToThoseWhoMayReadThem(t *testing.T) { // A2
	t.Parallel()
	c := newCloud(t, withJobs, func(cfg *httpapi.Config) {
		cfg.Hardware = deploying{}
		cfg.Problems = &brokenFans{}
	})
	plan := func(who, verb, target string) string {
		return c.want(200, "POST", "/v1/x/plan", `{"verb":"`+verb+`","target":"`+target+`","selector":"shared"}`, c.as(who)).text
	}

	assert.Contains(t, plan("admin@blue", "provision", "manage"), "shared: The machine has 1 critical problem (Fan: failed).")
	assert.NotContains(t, plan("admin@blue", "power", "power off"), "critical")

	leased := plan("admin@green", "provision", "manage")
	assert.Contains(t, leased, `"refused":0`)
	assert.NotContains(t, leased, "critical")
}
