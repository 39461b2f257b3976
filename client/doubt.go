// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"encoding/json"
	"net/http"
	"time"
)

// Doubt says whether the data folder may be older than the machines (GET /v1/x/doubt, Ferrite only).
type Doubt struct {
	Open     bool            `json:"open"` // erasing, imaging, resets and forced power-offs are held
	Evidence []DoubtEvidence `json:"evidence"`
	LiftedAt *time.Time      `json:"lifted_at"` // of the doubt that was lifted last; nil = none was
	LiftedBy string          `json:"lifted_by"`
	Held     DoubtNodes      `json:"held"`    // their work waits until the doubt is lifted
	Suspect  DoubtNodes      `json:"suspect"` // their machines may be in use, and they stay in maintenance
	Raw      json.RawMessage `json:"-"`       // the raw response
}

// DoubtEvidence is one reason for doubt.
type DoubtEvidence struct {
	Kind      string    `json:"kind"` // copied, rewound, ahead, downtime or boot
	Conductor string    `json:"conductor"`
	At        time.Time `json:"found_at"`
	Text      string    `json:"text"`
}

// DoubtNodes counts nodes, and lists the first thousand.
type DoubtNodes struct {
	Count int `json:"count"`
	Nodes []struct {
		UUID   string `json:"uuid"`
		Name   string `json:"name"`
		State  string `json:"provision_state"`
		Reason string `json:"reason"` // of a suspect node's maintenance
	} `json:"nodes"`
}

// Doubt returns the doubt about the data folder, its evidence, and what it holds.
func (c *Client) Doubt(ctx context.Context) (*Doubt, error) { return c.doubt(ctx, http.MethodGet) }

// LiftDoubt ends the doubt, if there is one. Nodes whose machines may be in use stay in maintenance.
func (c *Client) LiftDoubt(ctx context.Context) (*Doubt, error) {
	return c.doubt(ctx, http.MethodDelete)
}

func (c *Client) doubt(ctx context.Context, method string) (*Doubt, error) {
	out := new(Doubt)
	if err := c.call(ctx, method, "/v1/x/doubt", nil, &out.Raw); err != nil {
		return nil, err
	}
	return out, json.Unmarshal(out.Raw, out)
}
