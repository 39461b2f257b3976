// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

func TestAnAllocationSelectsWithItsCallersRights(t *testing.T) {
	c := newCloud(t)
	for _, id := range []string{sharedID, privateID} {
		c.rewrite(id, func(n *node.Node) {
			n.ProvisionState, n.PowerState, n.LastError = node.Available, node.PowerOff, "secret"
		})
	}
	selected := func(user, body string) []string {
		a := c.want(201, "POST", "/v1/allocations", body, c.as(user), "Ferrite-Extensions: 1")
		assert.Len(t, a.object(), 13, "the answer is Ironic's")
		x, _ := persistence.One[inventory.Allocation](c.store, a.get("uuid").(string))
		return x.Selected
	}

	assert.ElementsMatch(t, []string{sharedID, privateID}, selected(sysAdmin, `{"selector":"*"}`))
	assert.Equal(t, []string{privateID}, selected(sysAdmin, `{"selector":"*","candidate_nodes":["private"]}`))
	assert.Equal(t, []string{privateID}, selected(sysAdmin, `{"selector":"*","owner":"red-id"}`))
	assert.Empty(t, selected(sysAdmin, `{"selector":"*","resource_class":"gold"}`))
	assert.Equal(t, []string{sharedID}, selected("member@green", `{"selector":"*"}`))
	assert.Equal(t, []string{sharedID}, selected("member@blue", `{"selector":"last_error=secret"}`))
	assert.Empty(t, selected("member@green", `{"selector":"last_error=secret"}`), "a lessee may not read the field")

	for i := range 300 {
		id := fmt.Sprintf("cccccccc-0000-4000-8000-%012d", i)
		c.put(persistence.KindNode, id, &node.Node{UUID: id, ProvisionState: node.Available, PowerState: node.PowerOff})
	}
	assert.Len(t, selected(sysAdmin, `{"selector":"*"}`), 256)
}

func TestRefusedSelectorsOfAllocations(t *testing.T) {
	c := newCloud(t)
	assert.Contains(t, c.want(400, "POST", "/v1/allocations", `{"selector":"*"}`, c.as(sysAdmin)).text,
		"Additional properties are not allowed ('selector' was unexpected)")
	for body, status := range map[string]int{
		`{"selector":"","resource_class":"gold"}`: 400,
		`{"selector":"colour=red"}`:               400,
		`{"selector":"*","node":"shared"}`:        400,
	} {
		c.want(status, "POST", "/v1/allocations", body, c.as(sysAdmin), "Ferrite-Extensions: 1")
	}
}
