// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	sdk "ferrite/client"
)

// A2. All watchers send one query from one revision, so shared messages would show.
func TestPolicyWatchAndFleet(t *testing.T) {
	c := newCloud(t)
	as := func(user string) sdk.Option { return sdk.WithToken(c.keystone.Token(user)) }
	q := sdk.FleetQuery{Fields: []string{"name", "driver_info", "driver_info.address"}}
	fleet, rev := c.mirror(q, as("reader@green"))
	assert.Len(t, fleet, 1)
	assert.NotContains(t, show(fleet), "bmc.internal")
	admin, lessee := c.watch(sdk.WatchQuery{FleetQuery: q, From: rev}, as(sysAdmin)), c.watch(sdk.WatchQuery{FleetQuery: q, From: rev}, as("reader@green"))
	c.want(200, "PATCH", "/v1/nodes/private", setExtra(1), c.as(sysAdmin))
	c.want(204, "DELETE", "/v1/nodes/private", "", c.as(sysAdmin))
	c.want(200, "PATCH", "/v1/nodes/shared", setExtra(1), c.as(sysAdmin))
	c.want(200, "PATCH", "/v1/nodes/shared", setField("lessee", `"red-id"`), c.as(sysAdmin))
	assert.Equal(t, "bmc.internal", takeChanges(admin, 4)[2].Fields["driver_info.address"])
	assert.Equal(t, []sdk.Change{{Kind: "nodes", UUID: sharedID, Fields: fleet[sharedID]}, {Kind: "nodes", UUID: sharedID, Removed: true}}, takeChanges(lessee, 2))

	c.want(401, "GET", "/v1/x/watch", "")
	c.want(403, "GET", "/v1/x/watch", "", c.as("guest@system"))
	c.want(403, "GET", "/v1/x/watch?kinds=ports", "", c.as("admin@blue"))
}
