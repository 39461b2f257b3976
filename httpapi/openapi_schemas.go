// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"encoding/json"
	"fmt"
	"reflect"
	"time"

	"github.com/google/jsonschema-go/jsonschema"

	"ferrite/httpapi/wire"
)

// schemaFor derives a schema from the type that a handler marshals. It panics for a type that has no JSON form.
func schemaFor[T any](title string) (s schema) {
	derived, err := jsonschema.For[T](&jsonschema.ForOptions{
		TypeSchemas: map[reflect.Type]*jsonschema.Schema{reflect.TypeFor[time.Time](): {Type: "string", Format: "date-time"}},
	})
	var text []byte
	if err == nil {
		text, err = json.Marshal(derived)
	}
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	if err != nil {
		panic(fmt.Sprintf("schema of %s: %v", title, err))
	}
	allowNewKeys(s)
	return titled(title, s)
}

// allowNewKeys keeps generated clients working when a later version adds a key to an answer.
func allowNewKeys(s schema) {
	if _, closed := s["additionalProperties"].(bool); closed {
		delete(s, "additionalProperties")
	}
	for _, value := range s {
		if inner, ok := value.(schema); ok {
			allowNewKeys(inner)
		}
	}
}

func titled(title string, s schema) schema {
	s["title"] = title
	return s
}

func mapOf(value schema) schema { return schema{"type": "object", "additionalProperties": value} }

// sensorSchema describes what appendSensor writes.
func sensorSchema() schema {
	return titled("Sensor", objectOf("sensor_id!", "string", "name!", "string", "type!", "string", "entity_id!", "string",
		"value!", "number or null", "unit!", "string or null", "readable!", "bool", "status!", "string or null",
		"states!", "array of string", "thresholds!", mapOf(wire.SchemaOf("number")), "reason!", "string or null"))
}

// logEventSchema describes what appendEvent writes.
func logEventSchema() schema {
	return titled("LogEvent", objectOf("id!", "int", "time!", "datetime or null", "record_type!", "int", "sensor_id!", "string or null",
		"sensor_type!", "string or null", "event!", "string or null", "asserted!", "bool", "data!", "string"))
}

// fleetSchema describes what showFleet writes.
func fleetSchema() schema {
	text := func(description string) schema { return schema{"type": "string", "description": description} }
	column := objectOf(
		"lines", text("One line for each node. Only the column name has this key, and it has no other."),
		"values", arrayOf(schema{"type": []string{"string", "number", "boolean", "object", "array", "null"}, "items": schema{}}),
		"width", "int", "codes", text("For each node, its index into values as width base64 digits."))
	return titled("Fleet", objectOf("revision!", "int", "placement!", "string", "count!", "int",
		"uuids!", text("32 hexadecimal digits for each node."), "columns!", mapOf(titled("FleetColumn", column))))
}

// decisionSchema describes what explainPolicy writes.
func decisionSchema() schema {
	return titled("PolicyDecision", objectOf("allowed!", "bool", "rule!", "string", "needs!", "string", "has!", "string",
		"source!", "string", "owner!", "string", "lessee!", "string"))
}
