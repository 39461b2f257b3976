// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"path"
	"strings"

	"ferrite/policy"
)

// byMethod names the policy rule of each HTTP method.
type byMethod map[string]string

// routeRules binds routes to the policy. The row of a collection also covers its /detail and its /{item}.
var routeRules = map[string]byMethod{
	"/nodes":                                         {"GET": "node:list", "POST": "node:create", "PATCH": "node:update", "DELETE": "node:delete"},
	"/nodes/validate":                                {"GET": "node:validate"},
	"/nodes/{node}":                                  {"GET": "node:get", "PATCH": "node:get", "DELETE": "node:delete"}, // authorizePatch checks each field
	"/nodes/{node}/children":                         {"GET": "node:get"},
	"/nodes/{node}/allocation":                       {"GET": "node:get", "DELETE": "node:get"}, // the handler checks the allocation
	"/nodes/{node}/validate":                         {"GET": "node:validate"},
	"/nodes/{node}/states":                           {"GET": "node:get_states"},
	"/nodes/{node}/states/power":                     {"PUT": "node:set_power_state"},
	"/nodes/{node}/states/provision":                 {"PUT": "node:set_provision_state"},
	"/nodes/{node}/states/raid":                      {"PUT": "node:set_raid_state"},
	"/nodes/{node}/states/console":                   {"GET": "node:get_console", "PUT": "node:set_console_state"},
	"/nodes/{node}/states/boot_mode":                 {"PUT": "node:set_boot_mode"},
	"/nodes/{node}/states/secure_boot":               {"PUT": "node:set_secure_boot"},
	"/nodes/{node}/maintenance":                      {"PUT": "node:set_maintenance", "DELETE": "node:clear_maintenance"},
	"/nodes/{node}/management/boot_device":           {"GET": "node:get_boot_device", "PUT": "node:set_boot_device"},
	"/nodes/{node}/management/boot_device/supported": {"GET": "node:get_boot_device"},
	"/nodes/{node}/management/inject_nmi":            {"PUT": "node:inject_nmi"},
	"/nodes/{node}/management/indicators":            {"GET": "node:get_indicator_state", "PUT": "node:set_indicator_state"},
	"/nodes/{node}/traits":                           {"GET": "node:traits:list", "PUT": "node:traits:set", "DELETE": "node:traits:delete"},
	"/nodes/{node}/vifs":                             {"GET": "node:vif:list", "POST": "node:vif:attach", "DELETE": "node:vif:detach"},
	"/nodes/{node}/vmedia":                           {"GET": "node:vmedia:get", "POST": "node:vmedia:attach", "DELETE": "node:vmedia:detach"},
	"/nodes/{node}/bios":                             {"GET": "node:bios:get"},
	"/nodes/{node}/firmware":                         {"GET": "node:firmware:get"},
	"/nodes/{node}/history":                          {"GET": "node:history:get"},
	"/nodes/{node}/inventory":                        {"GET": "node:inventory:get"},
	"/nodes/{node}/vendor_passthru":                  always("node:vendor_passthru"),
	"/nodes/{node}/vendor_passthru/methods":          {"GET": "node:vendor_passthru"},
	"/nodes/{node}/ports":                            {"GET": "port:get"},
	"/nodes/{node}/portgroups":                       {"GET": "portgroup:get"},
	"/nodes/{node}/volume":                           {"GET": "volume:get"},
	"/nodes/{node}/volume/connectors":                {"GET": "volume:get"},
	"/nodes/{node}/volume/targets":                   {"GET": "volume:get"},

	"/ports":                        crud("port"),
	"/portgroups":                   crud("portgroup"),
	"/portgroups/{portgroup}/ports": {"GET": "port:get"},
	"/volume":                       {"GET": "volume:get"},
	"/volume/connectors":            crud("volume"),
	"/volume/targets":               crud("volume"),
	"/allocations":                  crud("allocation"),
	"/runbooks":                     crud("runbook"),
	"/runbooks/{runbook}/traits":    {"GET": "runbook:get", "PUT": "runbook:update", "DELETE": "runbook:update"},
	"/chassis":                      crud("chassis"),
	"/chassis/{chassis}/nodes":      {"GET": "node:list"},
	"/deploy_templates":             crud("deploy_template"),
	"/inspection_rules":             crud("inspection_rule"),
	"/conductors":                   {"GET": "conductor:get"},
	"/shards":                       {"GET": "shards:get"},
	"/events":                       {"POST": "events:post"},

	"/drivers":                     {"GET": "driver:get"},
	"/drivers/properties":          {"GET": "driver:get"},
	"/drivers/{driver}/properties": {"GET": "driver:get"},
	"/drivers/{driver}/raid/logical_disk_properties": {"GET": "driver:get"},
	"/drivers/{driver}/vendor_passthru":              always("driver:vendor_passthru"),
	"/drivers/{driver}/vendor_passthru/methods":      {"GET": "driver:vendor_passthru"},

	"/x/consoles":                 {"GET": "node:console:read"},
	"/x/nodes/{node}/console":     {"GET": "node:console:read", "POST": "node:console:write"},
	"/x/nodes/{node}/console/log": {"GET": "node:console:read"},

	"/x/nodes/{node}/release":  {"POST": "node:release"},
	"/x/bulk":                  {"GET": "bulk:get", "POST": "bulk:create"}, // each request of a job passes its own rule
	"/x/bulk/{job}/nodes":      {"GET": "bulk:get"},
	"/x/bulk/{job}/cancel":     {"POST": "bulk:cancel"},
	"/x/bulk/{job}/retry":      {"POST": "bulk:create"},
	"/x/nodes/{node}/timeline": {"GET": "node:history:get"},
	"/x/nodes/{node}/sensors":  {"GET": "node:sensors:get"},
	"/x/nodes/{node}/events":   {"GET": "node:event_log:get", "DELETE": "node:event_log:clear"},
	"/x/nodes/{node}/identify": {"PUT": "node:set_indicator_state"},
	"/x/notifications":         {"GET": "notifications:get"},
	"/x/fleet":                 {"GET": "node:list"},
	"/x/watch":                 {"GET": "node:list"}, // authorizeWatch checks other kinds
	"/x/summary":               {"GET": "cluster:get"},
	"/x/cluster":               {"GET": "cluster:get"},
	"/x/cluster/owners":        {"GET": "cluster:get"},
	"/x/cluster/self":          {"PUT": "cluster:update"},
	"/x/cluster/members":       {"PUT": "cluster:update", "DELETE": "cluster:update"},
	"/x/backup":                {"GET": "backup:get"},
	"/x/secrets":               {"GET": "secrets:manage"},
	"/x/secrets/rotate":        {"POST": "secrets:manage"},
	"/x/cluster/tokens":        {"POST": "secrets:manage", "DELETE": "secrets:manage"},
	"/x/secrets/drop":          {"POST": "secrets:manage"},
	"/x/policy/explain":        {"GET": "policy:explain"},

	"/x/me":          {"GET": "session"},
	"/x/login":       {"POST": "session"},
	"/x/logout":      {"POST": "session"},
	"/websockify":    {"GET": "node:get_console"}, // checked when the token is issued
	"/x/enroll":      {"POST": "node:enroll"},
	"/x/enroll/plan": {"POST": "node:enroll"},
}

func crud(kind string) byMethod {
	return byMethod{"GET": kind + ":get", "POST": kind + ":create", "PATCH": kind + ":update", "DELETE": kind + ":delete"}
}

func always(rule string) byMethod {
	return byMethod{"GET": rule, "POST": rule, "PUT": rule, "DELETE": rule}
}

// ruleOf returns the rule of a route. A route without a row is for system admins only (A1).
func ruleOf(t *route) *policy.Rule {
	row := routeRules[t.path]
	if last := path.Base(t.path); row == nil && (last == "detail" || strings.HasPrefix(last, "{")) {
		row = routeRules[path.Dir(t.path)]
	}
	return policy.Must(cmp.Or(row[t.method], "default"))
}
