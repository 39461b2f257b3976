// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/actors/monitor/drift"
	sdk "ferrite/client"
	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

func TestProjectsLearnNothingOfBaselines(t *testing.T) { // A2
	c := newCloud(t, func(c *httpapi.Config) { c.Baselines = drift.New(c.Store) })
	const body = `{"name":"a","selector":"*","bios":{"A":"1"}}`
	admin, tenant := c.as(sysAdmin), c.as("admin@blue")
	c.want(201, "POST", "/v1/x/baselines", body, admin)
	assert.Contains(t, c.want(400, "POST", "/v1/x/baselines", `{"name":"b","selector":"*","bois":{}}`, admin).text, "unknown field")
	c.want(200, "GET", "/v1/x/firmware?selector=baseline%3Da", "", admin)

	c.want(403, "POST", "/v1/x/baselines?replace=true", body, tenant)
	c.want(403, "DELETE", "/v1/x/baselines/a", "", tenant)
	for _, path := range []string{"baselines", "baselines/a", "drift", "firmware?selector=baseline%3Da"} {
		c.want(403, "GET", "/v1/x/"+path, "", tenant)
	}
	assert.Contains(t, c.want(403, "POST", "/v1/x/plan", `{"selector":"*","verb":"baseline","target":"a"}`, tenant).text, "baseline:apply")
}

func TestAWatchByDriftFollowsSettingsAndEndsWhenABaselineChanges(t *testing.T) {
	var store persistence.Store
	w := newWorld(t, func(c *httpapi.Config) { store = c.Store; c.Baselines = drift.New(store) })
	const id = "7d0c9a3e-5b1f-4c62-9e84-2a6f0b3d1c57"
	setting := func(value string) {
		key := persistence.Key{Kind: persistence.KindNode, ID: id}
		old, _ := store.Get(key)
		_, err := store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: old.Rev}}, Put: []persistence.Put{
			{Key: key, Value: &node.Node{UUID: id}},
			{Key: persistence.Key{Kind: persistence.KindBIOS, ID: id}, Value: &inventory.BIOS{UUID: id, Settings: []node.BIOSSetting{{Name: "A", Value: value}}}},
		}})
		require.NoError(t, err)
	}
	w.want(201, "POST", "/v1/x/baselines", `{"name":"a","selector":"*","bios":{"A":"1"}}`)
	q := sdk.WatchQuery{FleetQuery: sdk.FleetQuery{Filters: map[string]string{"selector": "drift=different"}}}
	next := w.watch(q)
	setting("2")
	assert.False(t, takeChanges(next, 1)[0].Removed)
	setting("1")
	assert.True(t, takeChanges(next, 1)[0].Removed)

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	before, last := store.Applied(), error(nil)
	for _, last = range w.sdk().Watch(ctx, q) {
		if store.Applied() == before {
			w.want(201, "POST", "/v1/x/baselines?replace=true", `{"name":"a","selector":"*","bios":{"A":"2"}}`)
		}
	}
	require.ErrorContains(t, last, "A baseline has changed")
	w.want(410, "GET", fmt.Sprint("/v1/x/watch?selector=baseline%3Da&from=", before), "")
}

// comparing has not compared its nodes when a request's deadline comes.
type comparing struct{ *drift.Watcher }

func (c comparing) Await(ctx context.Context) error {
	if _, ends := ctx.Deadline(); !ends {
		return nil
	}
	ended, cancel := context.WithCancel(ctx)
	cancel()
	return c.Watcher.Await(ended)
}

func TestRequestsForDriftWaitWithADeadline(t *testing.T) {
	w := newWorld(t, func(c *httpapi.Config) { c.Baselines = comparing{drift.New(c.Store)} })
	w.want(201, "POST", "/v1/x/baselines", `{"name":"a","selector":"*","bios":{"A":"1"}}`)
	w.want(200, "GET", "/v1/x/fleet?selector=baseline%3Da", "")
	for _, path := range []string{"drift", "fleet?selector=drift%3Dequal", "watch?selector=drift%3Dequal"} {
		assert.Contains(t, w.want(503, "GET", "/v1/x/"+path, "").text, "still comparing")
	}
}
