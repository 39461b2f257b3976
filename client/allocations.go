// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"net/url"
)

// Allocation reserves an available node that has a resource class and traits, or that matches a selector.
type Allocation struct {
	UUID           string   `json:"uuid,omitempty"`
	Name           string   `json:"name,omitempty"`
	ResourceClass  string   `json:"resource_class,omitempty"`
	Traits         []string `json:"traits,omitempty"`
	CandidateNodes []string `json:"candidate_nodes,omitempty"` // none = any node
	Owner          string   `json:"owner,omitempty"`
	Selector       string   `json:"selector,omitempty"` // makes ResourceClass optional; answers do not show it

	Extra map[string]any `json:"extra,omitempty"`

	// The service sets these.
	State     string `json:"state,omitempty"` // "allocating", "active" or "error"
	NodeUUID  string `json:"node_uuid,omitempty"`
	LastError string `json:"last_error,omitempty"`
}

// CreateAllocation begins to look for a node. GetAllocation shows the result.
func (c *Client) CreateAllocation(ctx context.Context, a Allocation) (*Allocation, error) {
	if a.Selector != "" {
		extended := *c
		extended.extended = true
		c = &extended
	}

	out := new(Allocation)
	if err := c.keyed(ctx).call(ctx, http.MethodPost, "/v1/allocations", a, out); err != nil {
		return nil, err
	}
	return out, nil
}

// GetAllocation reads an allocation by its name or UUID.
func (c *Client) GetAllocation(ctx context.Context, ident string) (*Allocation, error) {
	out := new(Allocation)
	if err := c.call(ctx, http.MethodGet, "/v1/allocations/"+url.PathEscape(ident), nil, out); err != nil {
		return nil, err
	}
	return out, nil
}

// Allocations lists all allocations.
func (c *Client) Allocations(ctx context.Context) ([]*Allocation, error) {
	return collect(pages[Allocation](ctx, c, "/v1/allocations", "allocations"))
}

// DeleteAllocation frees the node of an allocation.
func (c *Client) DeleteAllocation(ctx context.Context, ident string) error {
	return c.call(ctx, http.MethodDelete, "/v1/allocations/"+url.PathEscape(ident), nil, nil)
}

// AddTrait gives a node a trait, which it may have already.
func (c *Client) AddTrait(ctx context.Context, ident, trait string) error {
	return c.call(ctx, http.MethodPut, nodePath(ident, "traits")+"/"+url.PathEscape(trait), nil, nil)
}

// RemoveTrait removes a trait from a node. One that it does not have gives status 404.
func (c *Client) RemoveTrait(ctx context.Context, ident, trait string) error {
	return c.call(ctx, http.MethodDelete, nodePath(ident, "traits")+"/"+url.PathEscape(trait), nil, nil)
}
