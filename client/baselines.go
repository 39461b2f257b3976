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

// Baseline is the firmware and the BIOS settings that the nodes of a selector should have. A job with the verb "baseline" and the
// baseline's name as its target applies it.
type Baseline struct {
	Name     string              `json:"name"`
	Selector string              `json:"selector"`
	Firmware []BaselineComponent `json:"firmware,omitempty"`
	BIOS     map[string]string   `json:"bios,omitempty"` // settings by name
}

// BaselineComponent is the firmware of one component, or of all that a pattern matches.
type BaselineComponent struct {
	Component  string   `json:"component"`             // a name, or the beginning of names followed by *
	Device     string   `json:"device,omitempty"`      // only network adapters of this model are meant
	Count      int      `json:"count,omitempty"`       // the machine must have at least so many of them; 0 = one
	Version    string   `json:"version"`               // the one that the image installs, as the BMC reports it
	AlsoAccept []string `json:"also_accept,omitempty"` // versions that are left as they are

	URL      string `json:"url,omitempty"` // of the image, without a login; "" = drift is only reported
	Checksum string `json:"checksum,omitempty"`
	Source   string `json:"source,omitempty"` // as in a firmware update

	Targets    *[]string      `json:"targets,omitempty"`    // Redfish paths in place of the component's; empty = the BMC chooses, as for a bundle
	Parameters map[string]any `json:"parameters,omitempty"` // a vendor's additions to the request

	ShutDownFirst *bool `json:"shut_down_first,omitempty"` // the machine is shut down before the image is sent; nil = as its BMC is known to need
}

// CapturedBaseline describes one machine as a baseline without a name and without images.
type CapturedBaseline struct {
	Baseline Baseline            `json:"baseline"`
	LeftOut  map[string][]string `json:"left_out"`         // components and settings, by the reason
	ReadAt   time.Time           `json:"read_at,omitzero"` // the oldest reading behind it
}

// DriftReport is how nodes compare with their baselines.
type DriftReport struct {
	Baselines []Drift `json:"baselines"`
	Uncovered int     `json:"uncovered"` // nodes that no baseline selects
}

// Drift is how the nodes of one baseline compare with it.
type Drift struct {
	Name     string         `json:"name"`
	Selector string         `json:"selector"`
	Digest   string         `json:"digest"`   // of its content; a job with this argument starts only if that is unchanged
	States   []DriftGroup   `json:"states"`   // different, unknown, pending and equal
	Findings []DriftFinding `json:"findings"` // the worst and the most common first
	Omitted  int            `json:"omitted"`  // further findings

	// These are the nodes with something to fix.
	Free    NodeRange      `json:"free"`
	Active  NodeRange      `json:"active"` // a job needs ConfirmActive for them
	Blocked []DriftBlocked `json:"blocked"`
}

// DriftGroup is some nodes in one state.
type DriftGroup struct {
	State     string    `json:"state"`
	Count     int       `json:"count"`
	Nodes     string    `json:"nodes"`            // host ranges
	ReadAt    time.Time `json:"read_at,omitzero"` // the oldest reading
	NeverRead int       `json:"never_read"`
}

// DriftFinding is a component or setting that is not known to be equal. Its Nodes end in "..." if they are not complete.
type DriftFinding struct {
	DriftGroup
	Subject string `json:"subject"` // "firmware", "bios" for a setting, or "node"
	Name    string `json:"name"`    // "" = all of the subject
	Found   string `json:"found"`
	Wanted  string `json:"wanted"`
	Note    string `json:"note"`
	Fixable bool   `json:"fixable"` // applying the baseline changes it
}

// DriftBlocked is the nodes that a job would refuse for one reason.
type DriftBlocked struct {
	Reason string `json:"reason"`
	NodeRange
}

const baselinesPath = "/v1/x/baselines"

// Baselines lists the baselines, sorted by name.
func (c *Client) Baselines(ctx context.Context) ([]Baseline, error) {
	var list struct{ Baselines []Baseline }
	err := c.call(ctx, http.MethodGet, baselinesPath, nil, &list)
	return list.Baselines, err
}

// Baseline returns the baseline with a name.
func (c *Client) Baseline(ctx context.Context, name string) (b Baseline, err error) {
	err = c.call(ctx, http.MethodGet, baselinesPath+"/"+url.PathEscape(name), nil, &b)
	return b, err
}

// AddBaseline stores a baseline, and changes no machine. Without replace, another baseline with its name gives status 409.
func (c *Client) AddBaseline(ctx context.Context, b Baseline, replace bool) error {
	return c.call(ctx, http.MethodPost, baselinesPath+"?replace="+strconv.FormatBool(replace), b, nil)
}

// DeleteBaseline deletes a baseline. A job that applies it goes on.
func (c *Client) DeleteBaseline(ctx context.Context, name string) error {
	return c.call(ctx, http.MethodDelete, baselinesPath+"/"+url.PathEscape(name), nil, nil)
}

// CaptureBaseline describes a node by its last reading. It asks no BMC and stores nothing.
func (c *Client) CaptureBaseline(ctx context.Context, ident string) (b CapturedBaseline, err error) {
	err = c.call(ctx, http.MethodGet, extensionPath(ident, "baseline"), nil, &b)
	return b, err
}

// Drift compares the nodes of a selector with one baseline, or with all if name is "". It asks no BMC.
func (c *Client) Drift(ctx context.Context, name, selector string) (r DriftReport, err error) {
	query := url.Values{"selector": {selector}}
	if name != "" {
		query.Set("baseline", name)
	}
	err = c.call(ctx, http.MethodGet, "/v1/x/drift?"+query.Encode(), nil, &r)
	return r, err
}
