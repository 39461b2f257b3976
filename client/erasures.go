// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"iter"
	"net/http"
	"net/url"
	"time"
)

// Erasure is the record of an operation that was to erase a machine's disks. It outlasts its node.
type Erasure struct {
	UUID       string    `json:"uuid"`
	StartedAt  time.Time `json:"started_at"`
	FinishedAt time.Time `json:"finished_at"`
	Result     string    `json:"result"` // erased, metadata only, partial, unconfirmed, failed or aborted
	Error      string    `json:"error,omitempty"`
	Operation  string    `json:"operation"` // like undeploy, provide or clean
	User       string    `json:"user,omitempty"`
	RequestID  string    `json:"request_id,omitempty"`

	NodeUUID    string `json:"node_uuid"`
	NodeName    string `json:"node_name,omitempty"`    // at that time
	CurrentName string `json:"current_name,omitempty"` // if the node has another name now
	Serial      string `json:"serial,omitempty"`       // of the machine
	Owner       string `json:"owner,omitempty"`

	Former Tenant        `json:"former,omitzero"` // zero for a project that was not the tenant
	Steps  []ErasureStep `json:"steps,omitempty"`
	Disks  []ErasureDisk `json:"disks,omitempty"`

	UnlistedDisks int `json:"unlisted_disks,omitempty"` // beyond about 300
}

// Tenant says whose data a machine has held.
type Tenant struct {
	Project      string `json:"project,omitempty"` // the lessee, or else the owner
	Lessee       string `json:"lessee,omitempty"`
	InstanceUUID string `json:"instance_uuid,omitempty"`
	InstanceName string `json:"instance_name,omitempty"`
}

// ErasureStep is a step of an erasure.
type ErasureStep struct {
	Name   string `json:"name"`
	Result string `json:"result"` // succeeded, failed, aborted or unfinished
}

// ErasureDisk is what an erasure has done to a disk.
type ErasureDisk struct {
	Serial string `json:"serial,omitempty"`
	WWN    string `json:"wwn,omitempty"`
	Device string `json:"device,omitempty"`
	Model  string `json:"model,omitempty"`
	Bytes  int64  `json:"bytes,omitempty"`
	Result string `json:"result"`           // erased, metadata only, spared, missed, removed or unconfirmed
	Method string `json:"method,omitempty"` // as the agent has reported it; the stock agent reports none
}

// ErasureQuery filters the records of erasures. The zero value asks for all that the caller may see.
type ErasureQuery struct {
	Targets  string // a host range of former or present names, UUIDs, and serial numbers of machines or disks
	Selector string
	NodeUUID string // the only filter for which the conductor need not read all records
	Since    time.Time
}

// Erasures yields the records page by page, those of each node together and oldest first. An error ends the sequence.
func (c *Client) Erasures(ctx context.Context, q ErasureQuery) iter.Seq2[*Erasure, error] {
	return func(yield func(*Erasure, error) bool) {
		v := url.Values{}
		for name, value := range map[string]string{"targets": q.Targets, "selector": q.Selector, "node_uuid": q.NodeUUID} {
			if value != "" {
				v.Set(name, value)
			}
		}
		if !q.Since.IsZero() {
			v.Set("since", q.Since.UTC().Format(time.RFC3339Nano))
		}

		for {
			var page struct {
				Erasures []*Erasure `json:"erasures"`
				Next     string     `json:"next_marker"`
			}
			if err := c.call(ctx, http.MethodGet, "/v1/x/erasures?"+v.Encode(), nil, &page); err != nil {
				yield(nil, err)
				return
			}
			for _, e := range page.Erasures {
				if !yield(e, nil) {
					return
				}
			}
			if page.Next == "" {
				return
			}
			v.Set("marker", page.Next)
		}
	}
}
