// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"log/slog"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bench/internal/fill"
	"ferrite/client"
	"ferrite/cluster/conductor"
	"ferrite/node"
)

func TestTheAPIShowsWhatANodeWasFilledWith(t *testing.T) {
	cfg := conductor.Defaults()
	cfg.DataDir, cfg.APIListen, cfg.NATSListen, cfg.ServeOn, cfg.Logger = t.TempDir(), "127.0.0.1:0", "", 0, slog.New(slog.DiscardHandler)
	c, err := conductor.Start(t.Context(), cfg)
	require.NoError(t, err)
	defer func() { require.NoError(t, c.Shutdown(t.Context())) }()
	api := client.New(c.APIURL(), client.WithVersion("1.89"))
	defer api.Close()

	for i, x := range []struct {
		name  string
		order fill.Order
		state node.State
	}{
		{"bare", fill.Order{Deploy: true}, node.Active},
		{"real", fill.Order{Deploy: true, Drive: 20_000}, node.Active},
		{"patched", fill.Order{Drive: 20_000}, node.Available},
	} {
		require.NoError(t, c.Seed(t.Context(), "fake-hardware", 1, func(int) (string, map[string]any) { return x.name, nil }, nil))
		x.order.Names, x.order.First = []string{x.name}, i
		require.NoError(t, fill.Nodes(t.Context(), c, x.order))

		n, err := api.GetNode(t.Context(), x.name)
		require.NoError(t, err)
		require.Equal(t, x.state, n.ProvisionState)
		ports, err := api.Ports(t.Context(), x.name)
		require.NoError(t, err)
		require.Len(t, ports, 4)
		var bios struct{ BIOS []any }
		require.NoError(t, api.Do(t.Context(), http.MethodGet, "/v1/nodes/"+x.name+"/bios", nil, &bios))
		inspected := api.Do(t.Context(), http.MethodGet, "/v1/nodes/"+x.name+"/inventory", nil, nil) == nil
		heavy := x.order.Drive > 0
		stored, _ := c.Store().Node(n.UUID)
		require.Equal(t, heavy, stored.Summary().Complete(), "it has its components in memory")
		require.Equal(t, []bool{heavy, heavy, heavy}, []bool{n.InstanceInfo["configdrive"] != nil, len(bios.BIOS) == 400, inspected}, x.name)
	}
	require.ErrorContains(t, fill.Nodes(t.Context(), c, fill.Order{Names: []string{"missing"}}), "node missing: there is no such node")
}
