// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"errors"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/node"
)

// waitPower waits for the end of a power command. The wanted state alone proves nothing: a command that fails leaves the record as it
// was. The request has cleared last_error, so a text there is its failure, unless the timeline shows that it is only a note, such as
// that two nodes share the machine.
func waitPower(ctx context.Context, api *client.Client, name string, want node.PowerState) (*client.Node, error) {
	n, err := api.WaitPower(ctx, name, want)
	ended := errcode.Marked(err) == errcode.OperationFailed
	hidden := ended && n != nil && n.PowerState == node.PowerUnknown // a stopped node shows no power state (I7)
	if err != nil && !hidden || n.LastError == "" {
		return n, err
	}
	last, readErr := api.Timeline(ctx, name, client.TimelineQuery{Kinds: []string{"operation"}, Limit: 1})
	if readErr == nil && len(last) == 1 && !last[0].Failed {
		return n, nil
	}
	return n, cmp.Or(err, errors.New(n.LastError))
}
