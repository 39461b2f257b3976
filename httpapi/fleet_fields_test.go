// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"net/url"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"

	sdk "ferrite/client"
	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/node/inventory/selector"
)

func TestEverySelectorFieldIsAColumn(t *testing.T) {
	t.Parallel()
	c := newCloud(t)
	listed := c.want(200, "GET", "/v1/x/fields", "", c.as(sysAdmin)).list("fields")
	assert.Len(t, listed, len(selector.Fields()))
	for _, f := range selector.Fields() {
		c.want(200, "GET", "/v1/x/fleet?fields="+f.Name, "", c.as(sysAdmin))
	}
	assert.NotContains(t, c.want(200, "GET", "/v1/x/fields", "", c.as("admin@blue")).text, "drift")
}

// A2, L3
func TestColumnsAndTermsRevealOnlyWhatTheCallerMayRead(t *testing.T) {
	t.Parallel()
	c := newCloud(t)
	columnsAs := func(user string) map[string]any {
		fleet, _ := c.mirror(sdk.FleetQuery{Fields: []string{"bmc", "serial", "mac", "extra.a.b"}}, sdk.WithToken(c.keystone.Token(user)))
		return fleet[sharedID]
	}
	for stored, shown := range map[string]any{
		"me:p/w@10.1.0.1": "10.1.0.1", "https://me:p?w@10.1.0.1": nil, "me:pw://x@10.1.0.1#pw": "10.1.0.1", "https://me:p@w@10.1.0.1:8443/v1?sig=pw": "https://10.1.0.1:8443/v1",
	} {
		c.rewrite(sharedID, func(n *node.Node) {
			n.Interfaces, n.DriverInfo = map[string]string{"power": "ipmitool"}, map[string]any{"ipmi_address": stored}
		})
		assert.Equal(t, shown, columnsAs(sysAdmin)["bmc"], stored)
	}
	c.rewrite(sharedID, func(n *node.Node) {
		n.DriverInfo, n.Hardware, n.Extra = map[string]any{"ipmi_address": "10.1.0.1"}, &node.Summary{Serial: "S1"}, map[string]any{"a": map[string]any{"b": "c"}}
	})
	macs := []any{"52:54:00:00:00:00"}
	assert.Equal(t, map[string]any{"bmc": "10.1.0.1", "serial": "S1", "mac": macs, "extra.a.b": "c"}, columnsAs("reader@blue"))
	assert.Equal(t, map[string]any{"mac": macs, "extra.a.b": "c"}, columnsAs("reader@green"))

	for text, ownerAndLessee := range map[string][2]int{
		"bmc=10.1.0.1": {1, 0}, "bmc!=10.1.0.2": {1, 0}, "serial=s1": {1, 0}, "mac=5254.0000.0000": {1, 1}, "mac=5254.0000.0001": {0, 0},
	} {
		for i, user := range []string{"reader@blue", "reader@green"} {
			assert.InDelta(t, ownerAndLessee[i], c.want(200, "GET", "/v1/x/fleet?selector="+url.QueryEscape(text), "", c.as(user)).get("count"), 0, "%s: %s", user, text)
		}
	}
}

func TestAValueThatChangesWithoutTheNodeIsNeverCachedOrWatched(t *testing.T) {
	t.Parallel()
	var mac atomic.Value
	c := newCloud(t, func(cfg *httpapi.Config) {
		cfg.Lookups = selector.Lookups{"mac": func(*node.Node) []string { return []string{mac.Load().(string)} }}
	})
	for _, query := range []string{"fields=mac", "selector=mac=020000000001"} {
		mac.Store("02:00:00:00:00:01")
		known := "If-None-Match: " + c.want(200, "GET", "/v1/x/fleet?"+query, "", c.as(sysAdmin)).Header.Get("ETag")
		c.want(304, "GET", "/v1/x/fleet?"+query, "", c.as(sysAdmin), known)
		mac.Store("02:00:00:00:00:02")
		c.want(200, "GET", "/v1/x/fleet?"+query, "", c.as(sysAdmin), known)
		assert.Contains(t, c.want(400, "GET", "/v1/x/watch?"+query, "", c.as(sysAdmin)).text, "mac, which changes")
	}
}
