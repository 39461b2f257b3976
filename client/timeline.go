// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// TimelineEvent is one thing that happened to a node.
type TimelineEvent struct {
	Time      time.Time `json:"time"`
	Revision  uint64    `json:"revision"` // events of one commit share it
	Kind      string    `json:"kind"`     // request, operation, provision, power, maintenance, bmc, takeover or history
	Text      string    `json:"text,omitempty"`
	Message   string    `json:"message,omitempty"` // Text in an operator's words, if those differ
	Step      string    `json:"step,omitempty"`    // the words for the step that begins
	From      string    `json:"from,omitempty"`    // of a transition or takeover
	To        string    `json:"to,omitempty"`
	Failed    bool      `json:"failed"`
	Conductor string    `json:"conductor"`
	User      string    `json:"user,omitempty"`
	RequestID string    `json:"request_id,omitempty"` // of the request that caused it
	Job       string    `json:"job,omitempty"`        // UUID of the bulk job that sent a request
}

// TimelineQuery filters a timeline. The zero value asks for all of it.
type TimelineQuery struct {
	Since     time.Time
	RequestID string // or its beginning
	Kinds     []string
	Limit     int // only so many of the newest events
}

// Timeline returns what happened to a node, oldest first.
func (c *Client) Timeline(ctx context.Context, ident string, q TimelineQuery) ([]TimelineEvent, error) {
	v := url.Values{"kind": q.Kinds}
	if !q.Since.IsZero() {
		v.Set("since", q.Since.UTC().Format(time.RFC3339Nano))
	}
	if q.RequestID != "" {
		v.Set("request_id", q.RequestID)
	}
	if q.Limit != 0 {
		v.Set("limit", strconv.Itoa(q.Limit))
	}
	var out struct{ Events []TimelineEvent }
	err := c.call(ctx, http.MethodGet, "/v1/x/nodes/"+url.PathEscape(ident)+"/timeline?"+v.Encode(), nil, &out)
	return out.Events, err
}
