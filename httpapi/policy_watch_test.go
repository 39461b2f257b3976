// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	sdk "ferrite/client"
	"ferrite/httpapi"
	"ferrite/node/inventory"
	"ferrite/persistence"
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

// A2
func TestAProjectWatchesOnlyItsOwnJobs(t *testing.T) {
	t.Parallel()
	c := newCloud(t)
	q := sdk.WatchQuery{Kinds: []string{"x/bulk"}}
	admin, blue := c.watch(q, sdk.WithToken(c.keystone.Token(sysAdmin))), c.watch(q, sdk.WithToken(c.keystone.Token("reader@blue")))
	for _, job := range []*inventory.Job{{UUID: privateID, Project: "red-id"}, {UUID: sharedID, Project: "blue-id"}} {
		key := persistence.Key{Kind: persistence.KindJob, ID: job.UUID}
		_, err := c.store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key}}, Put: []persistence.Put{{Key: key, Value: job}}})
		require.NoError(t, err)
	}
	assert.Equal(t, privateID, takeChanges(admin, 2)[0].UUID)
	own := takeChanges(blue, 1)[0]
	assert.Equal(t, []any{"x/bulk", sharedID, "blue-id"}, []any{own.Kind, own.UUID, own.Fields["project"]})
}

func TestPlaceColumnsAreRedactedLikeTheirFields(t *testing.T) {
	t.Parallel()
	c := newCloud(t, func(cfg *httpapi.Config) { cfg.Place = []string{"owner", "driver_info.address", "driver_info"} })
	q := sdk.FleetQuery{Fields: []string{"place.site", "place.rack", "place.unit"}}
	fleet, _ := c.mirror(q, sdk.WithToken(c.keystone.Token(sysAdmin)))
	assert.Equal(t, "bmc.internal", fleet[sharedID]["place.rack"])
	fleet, _ = c.mirror(q, sdk.WithToken(c.keystone.Token("reader@green")))
	assert.Equal(t, "blue-id", fleet[sharedID]["place.site"])
	assert.NotContains(t, show(fleet), "bmc.internal")
}
