// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"net/url"
	"time"
)

// Obstacles is all that stands in the way of a node's requests.
type Obstacles struct {
	Node      string     `json:"node_uuid"`
	Obstacles []Obstacle `json:"obstacles"`         // the most serious one first; an operation that holds the lock comes last
	Omitted   int        `json:"omitted,omitempty"` // further obstacles of other nodes, beyond the first 20
}

// Obstacle is one reason why a node refuses requests. Its texts come from users and machines: show them as text.
type Obstacle struct {
	// Kind is for programs, like "protected", "doubt" or "teardown_limit". "operation" holds the node's lock, and "other_project" stands
	// for any obstacle of a node that the caller may not see. "clean_up" refuses nothing: a failed operation's power-off or eject is
	// still to come. "late_power_off" is a start that waits for an earlier power-off. Later versions may add kinds.
	Kind    string    `json:"kind"`
	Title   string    `json:"title"`
	Node    string    `json:"other_node_uuid,omitempty"` // the child, second node or node of the same BMC that has it; "" = none is named
	Reason  string    `json:"reason"`                    // whole sentences
	Since   time.Time `json:"since,omitzero"`            // zero = it is not known, or the caller may not know
	Until   time.Time `json:"until,omitzero"`            // when it ends by itself, at the latest; zero = it is not known
	Ends    string    `json:"ends"`                      // how it ends, in whole sentences
	Command string    `json:"command,omitempty"`         // that ends it; "" = none does

	// Stops has the requests that it stops whatever their arguments are. Of the provision requests, it has only those that the node's
	// state allows. It is empty in a plan.
	Stops []StoppedRequest `json:"stops,omitempty"`

	// Causes has those of the node's own obstacles "maintenance" and "kept_off", the oldest one first. It is empty in a plan.
	Causes []MaintenanceCause `json:"causes,omitempty"`
}

// MaintenanceCause is one of the things that keep a node in maintenance, or its machine off.
type MaintenanceCause struct {
	// Kind is "batch" for a reason that was added, and "operator" for that of Ironic's request. A conductor sets "power_failure",
	// "failed_step", "guard" and "may_be_in_use". Those of "kept_off" have the kind "stop".
	Kind   string `json:"kind"`
	Title  string `json:"title"`            // the kind, for people
	Author string `json:"author,omitempty"` // the user who has added it; "" = it is not known, or the caller may not read the timeline
	Reason string `json:"reason"`           // "" = it has none, or the caller may not read it

	Since time.Time `json:"since,omitzero"` // of a stop; zero for any other
}

// StoppedRequest names a request as a JobRequest does.
type StoppedRequest struct {
	Verb   string `json:"verb"` // power, provision, firmware or delete
	Target string `json:"target,omitempty"`
}

// Obstacles returns all obstacles of a node (GET /v1/x/nodes/IDENT/obstacles, Ferrite only).
func (c *Client) Obstacles(ctx context.Context, ident string) (*Obstacles, error) {
	out := new(Obstacles)
	if err := c.call(ctx, http.MethodGet, "/v1/x/nodes/"+url.PathEscape(ident)+"/obstacles", nil, out); err != nil {
		return nil, err
	}
	return out, nil
}
