// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

func TestTheFleetsFirmwareHasAllComponentsOnRequest(t *testing.T) {
	var store persistence.Store
	w := newWorld(t, func(c *httpapi.Config) { store = c.Store })
	key := persistence.Key{Kind: persistence.KindNode, ID: "7d0c9a3e-5b1f-4c62-9e84-2a6f0b3d1c57"}
	f := &inventory.Firmware{UUID: key.ID}
	f.SetInventory(node.FirmwareInventory{Components: []node.Component{{Name: "bios", Version: "b1"}, {Name: "gpu", Version: "g1"}}}, time.Now())
	_, err := store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key}}, Put: []persistence.Put{
		{Key: key, Value: &node.Node{UUID: key.ID, Name: "n", Hardware: &node.Summary{Firmware: []node.FirmwareVersion{{Component: "bios", Version: "b1"}}, ReadAt: f.InventoryReadAt}}},
		{Key: persistence.Key{Kind: persistence.KindFirmware, ID: key.ID}, Value: f},
	}})
	require.NoError(t, err)

	short := w.want(200, "GET", "/v1/x/firmware", "").text
	assert.Contains(t, short, "b1")
	assert.NotContains(t, short, "g1")
	assert.Contains(t, w.want(200, "GET", "/v1/x/firmware?all=true", "").text, "g1")
	assert.Contains(t, short, "refusals")
	assert.NotContains(t, w.want(200, "GET", "/v1/x/firmware?brief=true", "").text, "refusals")
	w.want(400, "GET", "/v1/x/firmware?all=perhaps", "")
}
