// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"slices"

	"ferrite/node"
)

// HeaderExtensions asks for the fields of NodeExtensions by the value "1" (SAFETY P6): no other client sees them.
const HeaderExtensions = "Ferrite-Extensions"

// PowerConfirmedAt is when a node's power state was last confirmed by its BMC.
const PowerConfirmedAt = "power_confirmed_at"

// Fields of a node's last sensor reading: the worst status, the time, and the sensors that are not ok. All are null without a reading.
const (
	SensorHealth        = "sensor_health"
	SensorHealthAt      = "sensor_health_at"
	SensorHealthSensors = "sensor_health_sensors"
)

// NodeExtensions are the fields that Ironic's nodes do not have. They cannot be written or sorted by.
var NodeExtensions = []*Field[node.Node]{
	{
		Name: PowerConfirmedAt, Type: "string or null", Volatile: true,
		Append: func(b []byte, v *View, n *node.Node) []byte {
			if v.Confirmed == nil {
				return append(b, "null"...)
			}
			return AppendTime(b, v.Confirmed(n.UUID))
		},
	},
	health(SensorHealth, "string or null", func(b []byte, h *node.Health) []byte { return AppendString(b, h.State) }),
	health(SensorHealthAt, "string or null", func(b []byte, h *node.Health) []byte { return AppendTime(b, h.At) }),
	health(SensorHealthSensors, "array of strings or null", func(b []byte, h *node.Health) []byte { return AppendStrings(b, h.Sensors) }),
}

// health builds a field of a node's sensor health.
func health(name, kind string, fn func(b []byte, h *node.Health) []byte) *Field[node.Node] {
	return &Field[node.Node]{Name: name, Type: kind, Volatile: true, Append: func(b []byte, v *View, n *node.Node) []byte {
		if v.Health != nil {
			if h := v.Health(n.UUID); h != nil {
				return fn(b, h)
			}
		}
		return append(b, "null"...)
	}}
}

// OfOwner reports whether a field's value comes from the node's owner; healthy = it is a sensor health field.
func OfOwner(name string) (owner, healthy bool) {
	switch name {
	case PowerConfirmedAt:
		return true, false
	case SensorHealth, SensorHealthAt, SensorHealthSensors:
		return true, true
	default:
		return false, false
	}
}

// Extensions splits names into fields of NodeExtensions and the rest. nil selects all extensions.
func Extensions(names []string) (fields []*Field[node.Node], rest []string) {
	if names == nil {
		return NodeExtensions, nil
	}
	rest = []string{}
	for _, name := range names {
		if i := slices.IndexFunc(NodeExtensions, func(f *Field[node.Node]) bool { return f.Name == name }); i >= 0 {
			fields = append(fields, NodeExtensions[i])
		} else {
			rest = append(rest, name)
		}
	}
	return fields, rest
}
