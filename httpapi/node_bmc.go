// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"encoding/hex"
	"net/http"
	"strconv"
	"strings"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

func bmcRoutes() []route {
	sensor := openapi.Titled("Sensor", openapi.Object("sensor_id!", "string", "name!", "string", "type!", "string", "entity_id!", "string",
		"value!", "number or null", "unit!", "string or null", "readable!", "bool", "status!", "string or null",
		"states!", "array of string", "thresholds!", openapi.Map(wire.SchemaOf("number")), "reason!", "string or null"))
	event := openapi.Titled("LogEvent", openapi.Object("id!", "int", "time!", "datetime or null", "record_type!", "int", "sensor_id!", "string or null",
		"sensor_type!", "string or null", "event!", "string or null", "asserted!", "bool", "data!", "string",
		"entry_id", "string", "severity", "string"))
	return []route{{
		method: get, path: "/x/nodes/{node}/sensors", rule: policy.Must("node:sensors:get"), handle: strict(withNode(showSensors)),
		doc: openapi.OK("Read a machine's sensors", openapi.Object("sensors!", openapi.Array(sensor), "missing!", "array of string")),
	}, {
		method: get, path: "/x/nodes/{node}/events", rule: policy.Must("node:event_log:get"), handle: strict(withNode(showEvents)),
		doc: openapi.OK("Read a machine's event log", openapi.Object("events!", openapi.Array(event), "missing!", "array of string"), "limit"),
	}, {
		method: del, path: "/x/nodes/{node}/events", rule: policy.Must("node:event_log:clear"), handle: strict(clearEvents), rank: node.RankCommand,
		doc: openapi.NoContent("Clear a machine's event log", nil),
	}, {
		method: put, path: "/x/nodes/{node}/identify", rule: policy.Must("node:set_indicator_state"), handle: identifyNode, rank: node.RankCommand,
		doc: openapi.NoContent("Switch a machine's identify light", openapi.Object("seconds", "int", "state", openapi.Enum("on", "off"))),
	}, {
		method: put, path: "/x/nodes/{node}/bmc-password", rule: policy.Must("node:set_bmc_password"), handle: strict(withNode(setBMCPassword)), rank: node.RankCommand,
		doc: openapi.Accepted("Change the password of a node's BMC", openapi.Object("password!", "string", "key!", "string")),
	}}
}

// showSensors is GET /v1/x/nodes/{node}/sensors: live readings from the BMC.
func showSensors(r *request, n *node.Node) error {
	all, err := ask[node.Sensors](r, n.UUID, node.GetSensors{})
	if err != nil {
		return err
	}
	b := appendList(append(r.buffer(), `{"sensors":`...), all.All, appendSensor)
	r.json(http.StatusOK, append(wire.AppendStrings(append(b, `,"missing":`...), all.Missing), '}'))
	return nil
}

func appendSensor(b []byte, s node.Sensor) []byte {
	b = wire.AppendString(append(b, `{"sensor_id":`...), s.ID)
	b = wire.AppendString(append(b, `,"name":`...), s.Name)
	b = wire.AppendString(append(b, `,"type":`...), s.Type)
	b = wire.AppendString(append(b, `,"entity_id":`...), s.Entity)
	var value any
	if s.Unit != "" && s.Known {
		value = s.Value
	}
	b = wire.AppendValue(append(b, `,"value":`...), value)
	b = wire.AppendValue(append(b, `,"unit":`...), orNull(s.Unit))
	b = wire.AppendValue(append(b, `,"readable":`...), s.Known)
	b = wire.AppendValue(append(b, `,"status":`...), orNull(s.Status))
	b = wire.AppendStrings(append(b, `,"states":`...), s.States)
	limits := make(map[string]any, len(s.Limits))
	for k, v := range s.Limits {
		limits[strings.ReplaceAll(strings.ReplaceAll(strings.ToLower(k), " ", "_"), "-", "_")] = v
	}
	b = wire.AppendValue(append(b, `,"thresholds":`...), limits)
	return append(wire.AppendValue(append(b, `,"reason":`...), orNull(s.Reason)), '}')
}

// orNull returns a text as a JSON value, which is null if the text is empty.
func orNull(text string) any {
	if text == "" {
		return nil
	}
	return text
}

// mostEvents is the default number of BMC log events in a response.
const mostEvents = 1000

// showEvents is GET /v1/x/nodes/{node}/events: the newest events of the machine's own log, oldest first.
func showEvents(r *request, n *node.Node) error {
	m := node.GetEvents{Limit: mostEvents}
	if text, ok := r.arg("limit"); ok {
		var err error
		if m.Limit, err = strconv.Atoi(text); err != nil || m.Limit < 1 {
			return invalid("Invalid limit %q: wanted a number above 0.", text)
		}
	}
	all, err := ask[node.Events](r, n.UUID, m)
	if err != nil {
		return err
	}
	b := appendList(append(r.buffer(), `{"events":`...), all.All, appendEvent)
	r.json(http.StatusOK, append(wire.AppendStrings(append(b, `,"missing":`...), all.Missing), '}'))
	return nil
}

// clearEvents is DELETE /v1/x/nodes/{node}/events: the log is empty when the request returns.
func clearEvents(r *request) error {
	return r.changed(node.ClearEvents{})
}

func appendEvent(b []byte, e node.Event) []byte {
	b = wire.AppendValue(append(b, `{"id":`...), int(e.ID))
	b = wire.AppendTime(append(b, `,"time":`...), e.Time)
	b = wire.AppendValue(append(b, `,"record_type":`...), int(e.Record))
	b = wire.AppendValue(append(b, `,"sensor_id":`...), orNull(e.Sensor))
	b = wire.AppendValue(append(b, `,"sensor_type":`...), orNull(e.Type))
	b = wire.AppendValue(append(b, `,"event":`...), orNull(e.Text))
	b = wire.AppendValue(append(b, `,"asserted":`...), !e.Deassert)
	if e.Name != "" {
		b = wire.AppendString(append(b, `,"entry_id":`...), e.Name)
		b = wire.AppendString(append(b, `,"severity":`...), e.Severity)
	}
	return append(wire.AppendString(append(b, `,"data":`...), hex.EncodeToString(e.Data)), '}')
}

// Default and maximum duration of the identify LED.
const (
	lightSpan    = 15
	longestLight = 255
)

// identifyNode is PUT /v1/x/nodes/{node}/identify. It turns the LED on for some seconds, on indefinitely, or off.
func identifyNode(r *request) error {
	args, err := r.arguments("seconds", "state")
	if err != nil {
		return err
	}
	m := node.Identify{Span: lightSpan * time.Second}
	seconds, timed := args["seconds"]
	state, named := args["state"]
	switch {
	case timed && named:
		return invalid("Both seconds and state were given: wanted one of them.")
	case named && state == "on":
		m.Span = -1
	case named && state == "off":
		m.Span = 0
	case named:
		return invalid("Invalid state %s: wanted on or off.", wire.Shown(state))
	case timed:
		n, ok := lightSeconds(seconds)
		if !ok || n < 1 || n > longestLight {
			return invalid("Invalid seconds %s: wanted a whole number from 1 to %d.", wire.Shown(seconds), longestLight)
		}
		m.Span = time.Duration(n) * time.Second
	}
	return r.changed(m)
}

func lightSeconds(v any) (int, bool) {
	switch v := v.(type) {
	case float64:
		return int(v), v == float64(int(v))
	case string:
		n, err := strconv.Atoi(v)
		return n, err == nil
	default:
		return 0, false
	}
}
