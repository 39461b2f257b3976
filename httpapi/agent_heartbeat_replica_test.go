// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/persistence"
)

// countingOwner only counts its requests. Its replica has one node.
type countingOwner struct {
	persistence.Store
	httpapi.Commands
	n     *node.Node
	asked atomic.Int32
}

func (o *countingOwner) Node(string) (*node.Node, bool) { return o.n, true }

func (o *countingOwner) Do(context.Context, string, node.Meta, node.Msg) (any, error) {
	return o.asked.Add(1), nil
}

func TestOnlyHeartbeatsWithNewsReachTheOwner(t *testing.T) {
	t.Parallel()
	const callback = "https://192.0.2.10:9999"
	ago := func(d time.Duration) string { return time.Now().Add(-d).UTC().Format("2006-01-02T15:04:05.000000") }
	for name, c := range map[string]struct {
		change func(*node.Node)
		asked  int32
	}{
		"held":            {func(*node.Node) {}, 0},
		"first heartbeat": {func(n *node.Node) { delete(n.DriverInternalInfo, "agent_url") }, 1},
		"old time":        {func(n *node.Node) { n.DriverInternalInfo["agent_last_heartbeat"] = ago(time.Hour) }, 1},
		"other token":     {func(n *node.Node) { n.DriverInternalInfo["agent_secret_token"] = "other" }, 1},
		"second lookup":   {func(n *node.Node) { n.Paused.Sought = time.Now() }, 1},
		"running step":    {func(n *node.Node) { n.Paused.Waits = node.WaitTask }, 1},
		"open intent":     {func(n *node.Node) { n.Intent, n.Paused = &node.Intent{}, nil }, 1},
	} {
		o := &countingOwner{n: &node.Node{
			UUID: sampleNode, ProvisionState: node.CleanHold, Paused: &node.Intent{Waits: node.WaitPerson},
			DriverInternalInfo: map[string]any{"agent_secret_token": "t", "agent_url": callback, "agent_last_heartbeat": ago(time.Minute)},
		}}
		c.change(o.n)
		w := newWorld(t, func(c *httpapi.Config) { o.Store, o.Commands, c.Store, c.Commands = c.Store, c.Commands, o, o })
		w.want(202, "POST", "/v1/heartbeat/"+sampleNode, `{"callback_url":"`+callback+`","agent_token":"t"}`)
		require.Equal(t, c.asked, o.asked.Load(), name)
	}
}
