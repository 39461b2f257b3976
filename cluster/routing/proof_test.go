// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"ferrite/actors"
	"ferrite/bmc"
	"ferrite/bmc/fake"
	"ferrite/cluster"
	"ferrite/cluster/clustertest"
	"ferrite/cluster/conductor/drivers"
	"ferrite/internal/config"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/notify"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// mute is a log that may not answer reads, though its leader was in contact a moment ago.
type mute struct {
	*memory.Store
	quiet atomic.Bool
}

func (m *mute) ReadIndex(ctx context.Context) (node.Rev, error) {
	if m.quiet.Load() {
		return 0, persistence.ErrNoQuorum
	}
	return m.Store.ReadIndex(ctx)
}

func (*mute) LeaderContact() time.Time { return time.Now() }

func (*mute) Role() (leader string, voter, leads bool) { return "", true, false }

// A conductor that no longer sees the others gains no node, reads no BMC of theirs and still counts on them, until a later read of the
// log succeeds, however recent its last leader contact is (S3, S7).
func TestAViewNeedsTheLogsAnswer(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const nodes = 40
		s := &mute{Store: memory.New(memory.Options{})}
		defer s.Close()
		for i := range nodes {
			key := persistence.Key{Kind: persistence.KindNode, ID: fmt.Sprint("n", i)}
			n := &node.Node{UUID: key.ID, Driver: "fake-hardware", ProvisionState: node.Enroll}
			if _, err := s.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key}}, Put: []persistence.Put{{Key: key, Value: n}}}); err != nil {
				t.Fatal(err)
			}
		}
		gossip, log := clustertest.NewGossip(), slog.New(slog.DiscardHandler)
		join := func(name string, incarnation uint64) *cluster.Membership {
			m, err := cluster.Join(cluster.Config{
				Member: cluster.Member{Name: name, Incarnation: incarnation, Remote: name}, Listen: "10.0.0." + name[1:] + ":7946",
				Peers: []string{"10.0.0.1:7946", "10.0.0.2:7946"}, Through: gossip.Listen, Logger: log,
			})
			if err != nil {
				t.Fatal(err)
			}
			return m
		}
		place := Alone("c2", "", 2, skills)
		f := actors.New(actors.Config{
			Settings: actors.Settings{Policy: config.Defaults(drivers.Builtin().Policy())},
			Store:    s, Self: node.Owner{Name: "c2", Incarnation: 2}, Encoder: &notify.Encoder{Host: "c2", Level: "info"},
			Drivers: map[string]*bmc.Driver{"fake": fake.New(fake.Config{})}, Wanted: place.Mine, Logger: log,
		})
		tr, err := clustertest.NewNetwork().Listen("c2")
		if err != nil {
			t.Fatal(err)
		}
		h := &Hop{Fleet: f, Place: place, Store: s}
		h.Router = cluster.NewRouter(tr, h.Serve)
		var told atomic.Int64 // members of the View that nodes are placed by
		c1, c2 := join("c1", 1), join("c2", 2)
		follows := &Follower{
			Name: "c2", Place: place, Membership: c2, Store: s, Calls: h.Router, Fleet: f, Logger: log, Active: f.Sweep().Len,
			Ours: func(v *cluster.View) *cluster.View { return v }, Moved: func(v *cluster.View) { told.Store(int64(len(v.Members))) },
		}
		place.view.Store(cluster.NewView(0, []cluster.Member{{Name: "c1", Incarnation: 1}, {Name: "c2", Incarnation: 2}}))
		ctx, cancel := context.WithCancel(context.Background())
		go func() { _ = f.Run(ctx) }()
		go func() { _ = follows.Run(ctx) }()
		time.Sleep(time.Minute)
		had := f.Len()
		if had == 0 || had == nodes || len(place.view.Load().Members) != 2 {
			t.Fatalf("c2 has %d of %d nodes, its View is %+v", had, nodes, place.view.Load().Members)
		}
		if n := told.Load(); n != 2 {
			t.Errorf("c2 was told of %d conductors, wanted 2", n)
		}

		s.quiet.Store(true)
		gossip.Pause("10.0.0.1:7946", true)
		time.Sleep(time.Minute) // includes the full reconciliation every 30 s
		if m := c2.View().Members; len(m) != 1 {
			t.Fatalf("c1 is not taken for dead: %+v", m)
		}
		if n := f.Len(); n != had || place.old.Load() {
			t.Errorf("without the log's answer c2 has %d nodes, wanted the %d that it had; its View is frozen: %v, wanted false", n, had, place.old.Load())
		}
		if n := told.Load(); n != 2 {
			t.Errorf("without the log's answer c2 was told of %d conductors, wanted 2 as before", n)
		}
		others := ""
		s.Nodes(nil, func(n *node.Node) bool {
			if to := place.Owner(n); to == "c1" {
				others = n.UUID
			}
			return true
		})
		if others == "" {
			t.Error("no node is c1's any more")
		}
		began := time.Now()
		_, err = h.Do(t.Context(), others, node.Meta{}, node.SetMaintenance{On: true})
		var e *node.Error
		if !errors.As(err, &e) || e.Kind != node.Unavailable || time.Since(began) > 2*routeTime || h.sent.Load() != 0 { // on the clock of this bubble
			t.Errorf("a request for a node of c1 ends after %s with %v, %d calls were sent", time.Since(began), err, h.sent.Load())
		}

		s.quiet.Store(false)
		time.Sleep(time.Second)
		if n := f.Len(); n != nodes {
			t.Errorf("when the log answers c2 has %d nodes, wanted all %d", n, nodes)
		}
		if n := told.Load(); n != 1 {
			t.Errorf("alone c2 was told of %d conductors, wanted 1", n)
		}
		cancel()
		_ = f.Drain(context.Background())
		f.Close()
		_ = h.Router.Close()
		_ = c2.Close()
		_ = c1.Close()
		time.Sleep(time.Minute) // let the gossip's goroutines end
	})
}
