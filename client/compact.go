// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
)

// DiskUse is what the parts of a data folder take of its disk, in bytes.
type DiskUse struct {
	Log       uint64 `json:"log"`
	Snapshots uint64 `json:"snapshots"`
	State     uint64 `json:"state"`
}

// Total is the sum of the parts.
func (u DiskUse) Total() uint64 { return u.Log + u.Snapshots + u.State }

// Compaction is the result of Compact.
type Compaction struct {
	Before DiskUse `json:"before"`
	After  DiskUse `json:"after"`
}

// Compact makes the conductor that answers give back the space that its data folder does not need (POST /v1/x/compact), however long that
// takes. progress, which may be nil, receives the step ("waiting", "snapshot" or "state") with the bytes that it has copied and will copy.
// The conductor goes on when ctx ends. If a step fails, the result says what the others gave back.
func (c *Client) Compact(ctx context.Context, progress func(step string, done, total uint64)) (Compaction, error) {
	const path = "/v1/x/compact"
	body, err := c.stream(ctx, http.MethodPost, path)
	if err != nil {
		return Compaction{}, err
	}
	defer body.Close()
	for lines := json.NewDecoder(body); ; {
		var line struct {
			Step, Error string
			Done, Total uint64
			Result      *Compaction
		}
		switch err := lines.Decode(&line); {
		case err != nil:
			return Compaction{}, fmt.Errorf("POST %s: the answer broke off: %w", path, err)
		case line.Result != nil && line.Error != "":
			return *line.Result, fmt.Errorf("the compaction is incomplete: %s", line.Error)
		case line.Result != nil:
			return *line.Result, nil
		case progress != nil:
			progress(line.Step, line.Done, line.Total)
		}
	}
}
