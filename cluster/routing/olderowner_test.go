// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/cluster"
	"ferrite/cluster/clustertest"
	"ferrite/cluster/command"
	"ferrite/inventory"
	"ferrite/node"
)

// refuseAsReleased answers as version 0.1.0 answers a request that it lacks.
func refuseAsReleased(_ context.Context, body []byte) []byte {
	var q struct{ Name string }
	_ = json.Unmarshal(body, &q)
	text := fmt.Sprintf("a request %q from another conductor is not known here: upgrade this one", q.Name)
	b, _ := command.EncodeReply(command.Reply{Err: &node.Error{Kind: node.Internal, Text: text}})
	return b
}

func TestAnOlderOwnersRefusalIsTemporary(t *testing.T) {
	t.Parallel()
	network, h := clustertest.NewNetwork(), &Hop{}
	for _, name := range []string{"old", "new"} {
		end, err := network.Listen(name)
		require.NoError(t, err)
		router := cluster.NewRouter(end, refuseAsReleased)
		t.Cleanup(func() { router.Close() })
		h.Router = router
	}
	refusal := func(m node.Msg, meta node.Meta) (e *node.Error) {
		_, err, _ := h.call(t.Context(), cluster.Member{Name: "c2", Remote: "old"}, command.Request{Node: "a", Meta: meta, Msg: m})
		require.ErrorAs(t, err, &e)
		return e
	}
	e := refusal(inventory.AttachVIF{}, node.Meta{})
	require.Equal(t, node.Unavailable, e.Kind)
	require.ErrorIs(t, e, command.ErrOlderOwner)
	require.ErrorContains(t, e, "conductor c2")
	require.True(t, command.PredatesJobs(refusal(node.SetPower{}, node.Meta{DryRun: true}).Error()))
}
