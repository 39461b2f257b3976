// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"
	"time"

	"ferrite/node"
	"ferrite/node/inventory/health"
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

// EventLog reads and erases a machine's own log of events, such as IPMI's System Event Log.
type EventLog interface {
	// Events returns the newest events, oldest first; no more than limit when that is above 0.
	Events(ctx context.Context, n *node.Node, limit int) (node.Events, error)
	// ClearEvents empties the log and returns when it is empty. It is of class Once.
	ClearEvents(ctx context.Context, n *node.Node, p Permit) error
}

// Examiner finds what is wrong with a machine. It changes nothing, and yields to the power sync (M1).
type Examiner interface {
	// Examine reads the state of the machine's parts, which takes many requests.
	Examine(ctx context.Context, n *node.Node) (health.Findings, error)
	// News reads what the event log has gained since a position. An unchanged log takes one or two requests.
	News(ctx context.Context, n *node.Node, from health.Position) (health.News, error)
}

// Restarter restarts the BMC itself.
type Restarter interface {
	// ResetBMC restarts the BMC, cold with all its settings. It is of class Once.
	ResetBMC(ctx context.Context, n *node.Node, cold bool, p Permit) error
}

// Light switches a machine's identify light.
type Light interface {
	// Identify turns it on for span (255 s at most), off (0), or on indefinitely (below 0).
	Identify(ctx context.Context, n *node.Node, span time.Duration, p Permit) error
}

// Raw sends any IPMI request.
type Raw interface {
	// SendRaw sends network function, command and data. It is of class Once.
	SendRaw(ctx context.Context, n *node.Node, request []byte, p Permit) ([]byte, error)
}
