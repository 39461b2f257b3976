// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/httpapi/policy"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// otherAdmin has the same roles as sysAdmin, so only a rule about users tells them apart.
const otherAdmin = "ADMIN@system"

// withRules gives a server a policy file. Actions alternate with their rules.
func withRules(pairs ...string) func(*httpapi.Config) {
	return func(c *httpapi.Config) {
		c.PolicyFiles.Entries = map[string]policy.Entry{}
		for pair := range slices.Chunk(pairs, 2) {
			c.PolicyFiles.Entries["baremetal:"+pair[0]] = policy.Entry{File: "policy.yaml", Value: pair[1]}
		}
	}
}

// reserving leaves some actions to sysAdmin.
func reserving(actions string) func(*httpapi.Config) {
	var pairs []string
	for action := range strings.FieldsSeq(actions) {
		pairs = append(pairs, action, "user_id:"+sysAdmin+"-id")
	}
	return withRules(pairs...)
}

// closedBy has Ferrite's own routes, below /v1/x, by the rules of Ironic's that close them.
var closedBy = map[string][]string{
	"node:list_all": {
		"GET fleet", "GET fields", "GET watch", "GET firmware", "GET firmware/incomparable", "GET uncleanable", "GET summary",
		"GET erasures", "GET doubt", "GET teardown-limit", "POST plan", "POST causes", "GET bulk", "POST bulk", "GET bulk/{job}", "GET bulk/{job}/nodes",
		"GET bulk/{job}/plan", "POST bulk/{job}/cancel", "POST bulk/{job}/continue", "POST bulk/{job}/retry", "GET prometheus/targets",
	},
	"node:get:filter_threshold node:get:driver_info": {
		"GET notifications", "GET backup", "GET summary", "GET cluster/owners/{node}", "POST enroll/plan", "GET nodes/{node}/logs",
		"GET nodes/{node}/logs/{log}", "GET nodes/{node}/logs/{log}/file", "GET nodes/{node}/logs/{log}/archive",
	},
	"node:create node:create:self_owned_node": {"POST enroll", "POST enroll/machine"},

	"node:get_console":         {"GET consoles", "GET nodes/{node}/console", "POST nodes/{node}/console", "GET nodes/{node}/console/log"},
	"node:get_states":          {"GET advice", "GET causes", "GET nodes/{node}/obstacles"},
	"node:history:get":         {"GET nodes/{node}/timeline", "GET nodes/{node}/events", "GET problems"},
	"node:inventory:get":       {"GET nodes/{node}/hardware", "POST nodes/{node}/hardware/refresh", "POST nodes/{node}/hardware/compare", "GET nodes/{node}/sensors"},
	"node:bios:get":            {"GET baselines", "GET baselines/{baseline}", "GET drift", "GET nodes/{node}/baseline"},
	"node:set_provision_state": {"POST nodes/{node}/deploy", "POST nodes/{node}/rebuild", "POST nodes/{node}/check/deploy", "POST nodes/{node}/release"},
	"node:set_indicator_state": {"PUT nodes/{node}/identify"},
	"node:update:driver_info":  {"PUT nodes/{node}/bmc-password"},
	"node:vif:attach":          {"PUT nodes/{node}/vifs"},
	"conductor:get":            {"GET cluster", "GET cluster/owners", "GET user-files"},
	"node:clear_maintenance":   {"POST nodes/{node}/maintenance/end"},
	"node:set_maintenance": {
		"PUT nodes/{node}/suspicion", "DELETE nodes/{node}/events", "POST problems/acknowledge", "POST problems/unacknowledge", "POST problems/close",
	},
}

// unlikeAnyOfIronics are the own routes that neither show nor change anything that Ironic has a rule for.
var unlikeAnyOfIronics = []string{
	"GET me", "POST login", "POST logout", "GET policy", "GET policy/explain",
	"GET tokens", "POST tokens", "DELETE tokens/{token}", "POST tokens/{token}/confirm",
	"GET people", "GET blocks", "POST blocks", "POST blocks/lift", "POST blocks/confirm",
	"GET images", "POST images", "DELETE images/{image}", "POST baselines", "DELETE baselines/{baseline}",
	"GET secrets", "POST secrets/rotate", "POST secrets/drop", "POST compact", "DELETE doubt", "POST teardown-limit/lift",
	"PUT cluster/self", "PUT cluster/members/{conductor}", "DELETE cluster/members/{conductor}", "POST cluster/raise-version",
	"POST cluster/tokens", "DELETE cluster/tokens",
}

// A1.
func TestEachOwnRouteSaysWhichOverrideClosesIt(t *testing.T) {
	known := slices.Concat(append(slices.Collect(maps.Values(closedBy)), unlikeAnyOfIronics)...)
	for route := range newCloud(t).api.RouteRules() {
		if strings.Contains(route, " /v1/x/") {
			assert.True(t, slices.Contains(known, strings.Replace(route, "/v1/x/", "", 1)), "add %s to closedBy", route)
		}
	}
}

// A1.
func TestOverridesCloseOwnRoutes(t *testing.T) {
	slow.Costly(t)
	for actions, routes := range closedBy {
		c := newCloud(t, reserving(actions))
		for _, route := range routes {
			method, path, _ := strings.Cut(pathVariable.ReplaceAllString(route, sharedID), " ")
			path = "/v1/x/" + path + "?unknown=1" // no handler begins a stream
			assert.Contains(t, c.do(method, path, "", c.as(otherAdmin)).text, "Access was denied", route)
			assert.NotContains(t, c.do(method, path, "", c.as(sysAdmin)).text, "Access was denied", route)
		}
	}
}

// A1. sysAdmin asks first, so that the caches hold the whole answers.
func TestNoRouteShowsWhatAnOverrideHides(t *testing.T) {
	slow.Costly(t)
	const threshold = "node:get:filter_threshold "
	for _, x := range []struct{ actions, value, column string }{
		{threshold + "node:get:driver_info", "bmc.internal", "driver_info.address"},
		{threshold + "node:get:driver_internal_info", "inner-note", "driver_internal_info"},
		{threshold + "node:get:last_error", "smoke", "last_error"},
		{"node:history:get", "long-ago", "name"},
		{"node:firmware:get", "7.7.7", "firmware.bios"},
		{"port:get port:list_all", "52:54:00:00:00:00", "mac"},
		{"volume:view_target_properties", "san.internal", "name"},
		{"allocation:get allocation:list_all", "gold", "name"},
		{"runbook:get runbook:list_all", "factory_reset", "name"},
		{"node:get node:list_all", "green-id", "lessee"},
	} {
		c := newCloud(t, reserving(x.actions), withJobs)
		c.fillRecords()
		shown := func(user string) (routes []string) {
			note := func(route string, a answer) {
				if strings.Contains(a.text, x.value) {
					routes = append(routes, route)
				}
			}
			c.sweep(user, "^GET", sharedID, note)
			note("a column", c.do("GET", "/v1/x/fleet?fields="+x.column, "", c.as(user)))
			return routes
		}
		assert.NotEmpty(t, shown(sysAdmin), x.actions)
		assert.Empty(t, shown(otherAdmin), x.actions)
	}
}

// fillRecords gives the shared node what only its conductor writes.
func (c *cloud) fillRecords() {
	c.rewrite(sharedID, func(n *node.Node) {
		n.LastError = "smoke"
		n.DriverInternalInfo = map[string]any{"note": "inner-note"}
	})

	c.put(persistence.KindErasure, sharedID+"/0001", &node.Erasure{NodeUUID: sharedID, User: "long-ago"})
	c.put(persistence.KindHistory, sharedID+"/0001", &node.Entry{UUID: sharedID, Node: sharedID, Event: "long-ago"})
	c.put(persistence.KindFirmware, sharedID, &inventory.Firmware{
		UUID: sharedID, Components: []inventory.FirmwareComponent{{Component: "bios", CurrentVersion: "7.7.7"}},
	})
}
