// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"bytes"
	"crypto/rand"
	"log/slog"
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/cluster"
	"ferrite/cluster/routing"
	"ferrite/httpapi"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/raftstore"
)

// shortLived breaks each connection before a large entry has crossed it.
type shortLived struct{ net.Listener }

func (l shortLived) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return &shortConn{Conn: c, left: 100 << 10}, err
}

type shortConn struct {
	net.Conn
	left int
}

func (c *shortConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.left -= n; c.left < 0 {
		return 0, net.ErrClosed
	}
	return n, err
}

func TestADrainIsRefusedWhileTheOnlyTakerIsBehind(t *testing.T) {
	slow.Test(t, "a member is behind after two seconds")
	names, ports, quiet := []string{"c1", "c2"}, map[string]net.Listener{}, slog.New(slog.DiscardHandler)
	for _, name := range names {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		ports[name] = shortLived{ln}
	}
	var cs []Conductor
	var peers []string
	for _, name := range names {
		gossip, err := cluster.Join(cluster.Config{Member: cluster.Member{Name: name, Incarnation: 1}, Listen: "127.0.0.1:0", Peers: peers})
		require.NoError(t, err)
		t.Cleanup(func() { _ = gossip.Close() })
		peers = []string{gossip.Addr()}
		store, err := raftstore.Open(raftstore.Config{
			Dir: t.TempDir(), Name: name, Key: bytes.Repeat([]byte{7}, 32), Logger: quiet,
			Net: &raftstore.Net{
				Listener: ports[name], Bootstrap: name == "c1", Live: func() []string { return names },
				Address: func(name string) (string, bool) { return ports[name].Addr().String(), true },
			},
		})
		require.NoError(t, err)
		t.Cleanup(func() { _ = store.Close() })
		cs = append(cs, Conductor{Name: name, Placement: routing.Alone(name, "", 1, nil), Membership: gossip, Store: store, Log: quiet})
	}
	c1 := cs[0]
	testwait.Until(t, "c1 knows c2", func() bool { return len(c1.Membership.View().Members) == 2 })
	require.False(t, c1.allBehind(t.Context(), []string{"c2"}))

	value := make([]byte, 200<<10)
	_, _ = rand.Read(value)
	key := persistence.Key{Kind: persistence.KindSetting, ID: "large"}
	_, err := c1.Store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key}}, Put: []persistence.Put{{Key: key, Value: value}}})
	require.NoError(t, err)
	testwait.Until(t, "c2 is behind", func() bool { return c1.allBehind(t.Context(), []string{"c2"}) })
	require.False(t, c1.allBehind(t.Context(), names), "one taker that is not behind is enough")

	var refusal *node.Error
	require.ErrorAs(t, c1.SetState(t.Context(), httpapi.StateDraining), &refusal)
	require.Equal(t, node.Conflict, refusal.Kind)
	require.Contains(t, refusal.Text, "Only c2 could take the nodes of c1")
	require.False(t, c1.Membership.Self().Draining)
}
