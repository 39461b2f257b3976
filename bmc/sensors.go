// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"
	"time"

	"ferrite/node"
)

type (
	// Sensor is one reading of a machine's sensor.
	Sensor = node.Sensor
	// Field is a named value of a Sensor.
	Field = node.Field
	// Event is an entry of a machine's event log.
	Event = node.Event
)

// Sensors reads a machine's sensors. It sends many requests and yields to all other work.
type Sensors interface {
	// Sensors reads all of them, in the BMC's order. An empty list or an unreadable sensor is not an error.
	Sensors(ctx context.Context, n *node.Node) (node.Sensors, error)
}

// EventLog reads a machine's own log of events (IPMI's System Event Log).
type EventLog interface {
	// Events returns the newest events, oldest first; no more than limit when that is above 0.
	Events(ctx context.Context, n *node.Node, limit int) (node.Events, error)
}

// Restarter restarts the BMC itself.
type Restarter interface {
	// ResetBMC restarts the BMC, cold with all its settings. It is of class Once.
	ResetBMC(ctx context.Context, n *node.Node, cold bool, p Permit) error
}

// Manager sends IPMI's other commands to the BMC itself.
type Manager interface {
	// Identify turns the identify light on for span (255 s at most), off (0), or on indefinitely (below 0).
	Identify(ctx context.Context, n *node.Node, span time.Duration, p Permit) error
	// ClearEvents empties the machine's event log and returns when it is empty. It is of class Once.
	ClearEvents(ctx context.Context, n *node.Node, p Permit) error
	// SendRaw sends a raw request: network function, command, data. It is of class Once.
	SendRaw(ctx context.Context, n *node.Node, request []byte, p Permit) ([]byte, error)
}
