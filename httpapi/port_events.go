// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// eventNames are the events that Neutron sends; eventKeys are their keys, and whether each is required.
var (
	eventNames = []string{"network.bind_port", "network.unbind_port", "network.delete_port"}
	eventKeys  = map[string]bool{
		"event": true, "port_id": true, "mac_address": true, "status": true,
		"device_id": false, "binding:host_id": false, "binding:vnic_type": false,
	}
)

func eventRoutes() []route {
	return []route{{
		method: post, path: "/events", since: 54, rule: policy.Must("events:post"), handle: strict(takeEvents), local: true,
		doc: openapi.NoContent("Report network events", openapi.Object("events!", openapi.Array(openapi.Object("event!", "string")))),
	}}
}

// takeEvents validates and logs events from another service. As in Ironic, nothing waits for them.
func takeEvents(r *request) error {
	body, err := wire.DecodeObject(r.ctx.PostBody())
	if err != nil {
		return err
	}
	list, ok := body["events"].([]any)
	if !ok || len(body) != 1 || len(list) == 0 {
		return invalid("Schema error for evts: wanted an object with 'events' alone, a list of at least one event")
	}
	for i, item := range list {
		if err := checkEvent(item); err != "" {
			return invalid("Schema error for evts: event %d: %s", i, err)
		}
	}
	for _, item := range list {
		r.s.cfg.Logger.Debug("an event of another service", "request_id", r.id, "event", item)
	}
	r.empty(http.StatusNoContent)
	return nil
}

// checkEvent says what is wrong with an event, "" = nothing.
func checkEvent(item any) string {
	e, ok := item.(map[string]any)
	if !ok {
		return "wanted an object, found " + wire.Shown(item)
	}
	if name, _ := e["event"].(string); !slices.Contains(eventNames, name) {
		return "event: wanted one of " + strings.Join(eventNames, ", ") + ", found " + wire.Shown(e["event"])
	}
	for _, k := range slices.Sorted(maps.Keys(eventKeys)) {
		if _, given := e[k]; eventKeys[k] && !given {
			return "'" + k + "' is a required property"
		}
	}
	for _, k := range slices.Sorted(maps.Keys(e)) {
		needed, known := eventKeys[k]
		text, isText := e[k].(string)
		switch {
		case !known:
			return "Additional properties are not allowed ('" + k + "' was unexpected)"
		case e[k] == nil && !needed:
		case !isText:
			return k + ": wanted a string, found " + wire.Shown(e[k])
		case strings.HasSuffix(k, "_id") && !wire.IsUUID(text):
			return k + ": Expected a UUID but received " + wire.Shown(text)
		case k == "mac_address":
			if _, err := inventory.NormalizeMAC(text); err != nil {
				return err.Error()
			}
		}
	}
	return ""
}
