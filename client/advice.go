// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
)

// Advice is the next step for a node. In its texts, NODES stands for all nodes that get the same advice, and NODE for one of them.
type Advice struct {
	Kind    string `json:"kind"`              // for programs, like "rebuild_failed"; later versions may add kinds
	Text    string `json:"text"`              // it continues the word "next:"
	Command string `json:"command,omitempty"` // that takes the step; "" = none does
}

// Failure is a request that has failed. Its zero value stands for whatever each node's record shows.
type Failure struct {
	Verb, Target string // as in a JobRequest
	Status       int    // of the refusal; 0 = the request was accepted
}

// Advice returns the next step for up to 100 nodes, by the names or UUIDs given (GET /v1/x/advice). It leaves out
// the nodes for which there is none.
func (c *Client) Advice(ctx context.Context, after Failure, nodes ...string) (map[string]Advice, error) {
	query := url.Values{"node": nodes}
	if after != (Failure{}) {
		query.Set("verb", after.Verb)
		query.Set("target", after.Target)
		query.Set("status", strconv.Itoa(after.Status))
	}

	var out struct {
		Advice map[string]Advice `json:"advice"`
	}
	err := c.call(ctx, http.MethodGet, "/v1/x/advice?"+query.Encode(), nil, &out)
	return out.Advice, err
}
