// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// gossipRig is a cluster with some nodes, whose conductors keep their addresses. c1 leads.
type gossipRig struct {
	t    *testing.T
	cs   []*Conductor
	cfgs []Config

	mute atomic.Bool // introductions get no answer
}

// mutingCable loses the introductions on the log's port while mute is set.
type mutingCable struct {
	Cable
	mute *atomic.Bool
}

func (c mutingCable) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := c.Cable.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	return mutingConn{conn, c.mute}, nil
}

type mutingConn struct {
	net.Conn
	mute *atomic.Bool
}

func (c mutingConn) Write(p []byte) (int, error) {
	if c.mute.Load() && bytes.Contains(p, []byte(`"Logs":`)) {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

const gossipRigNodes = 12

func onGossipRig(t *testing.T, members int, test func(*gossipRig)) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		r := &gossipRig{t: t}
		r.cs = several(t, members, func(i int, c *Config) {
			c.Cluster.Profile = "fast"
			c.Cluster.Gossip = fmt.Sprint("127.0.0.1:", 7000+i)
			c.Cluster.Raft = fmt.Sprint("127.0.0.1:", 7100+i)
			c.Cluster.Cable = mutingCable{c.Cluster.Cable, &r.mute}
			r.cfgs = append(r.cfgs, *c)
		})
		agree(t, r.cs...)
		for i := range gossipRigNodes {
			flowRig{t: t, c: r.cs[0]}.want(201, "POST", "nodes", fmt.Sprintf(`{"name":"n%d","driver":"fake-hardware"}`, i))
		}
		time.Sleep(5 * time.Second) // for the votes
		test(r)
	})
}

// setClosed closes or opens the gossip port of some conductors, in both directions.
func (r *gossipRig) setClosed(closed bool, conductors ...int) {
	for _, i := range conductors {
		for _, other := range r.cfgs {
			gossipInMemory.Cut(r.cfgs[i].Cluster.Gossip, other.Cluster.Gossip, closed)
			gossipInMemory.Cut(other.Cluster.Gossip, r.cfgs[i].Cluster.Gossip, closed)
		}
	}
}

// allServe checks that each conductor is ready, and changes each node.
func (r *gossipRig) allServe() {
	r.t.Helper()
	for _, c := range r.cs {
		require.NoError(r.t, c.notReady())
		for i := range gossipRigNodes {
			code, text := askOnce(r.t, c, "PUT", fmt.Sprintf("/v1/nodes/n%d/maintenance", i), `{"reason":"`+c.cfg.Name+`"}`)
			require.Equal(r.t, http.StatusAccepted, code, text)
		}
	}
}

func (r *gossipRig) namesThePort(c *Conductor) bool {
	return strings.Contains(strings.Join(c.parts().Status(r.t.Context()).Warnings, "\n"), "(gossip_listen)")
}

func TestAClosedGossipPortMovesNoNodeAndIsNamed(t *testing.T) { // S20
	for name, row := range map[string]struct {
		members int
		closed  []int
	}{
		"at a follower": {3, []int{2}},
		"at the leader": {3, []int{0}},
		"everywhere":    {3, []int{0, 1, 2}},
		"in a pair":     {2, []int{1}},
	} {
		t.Run(name, func(t *testing.T) {
			onGossipRig(t, row.members, func(r *gossipRig) {
				before := r.cs[0].placement.View().Digest()
				r.setClosed(true, row.closed...)
				for range 400 {
					time.Sleep(50 * time.Millisecond)
					for _, v := range views(r.cs) {
						require.Equal(r.t, before, v.Digest(), v.Names())
					}
				}

				r.allServe()
				for _, c := range r.cs {
					assert.True(r.t, r.namesThePort(c))
					assert.NotContains(r.t, c.parts().Status(r.t.Context()).Advice, "start")
					_, page := get(r.t, c.apiURL+"/metrics")
					assert.Regexp(r.t, `conductor_broken_paths{port="gossip_listen"} [12]`, page)
				}

				r.setClosed(false, row.closed...)
				testwait.Until(r.t, "the warnings to end", func() bool { return !slices.ContainsFunc(r.cs, r.namesThePort) })
				r.allServe()
			})
		})
	}
}

func TestConductorsRestartWhileAGossipPortIsClosed(t *testing.T) { // S20
	onGossipRig(t, 3, func(r *gossipRig) {
		r.setClosed(true, 2)
		time.Sleep(20 * time.Second)

		for _, i := range []int{2, 1, 0} {
			stop(r.t, r.cs[i])
			agree(r.t, slices.Delete(slices.Clone(r.cs), i, i+1)...)
			time.Sleep(10 * time.Second)

			r.cs[i] = start(r.t, r.cfgs[i])
			agree(r.t, r.cs...)
			r.allServe()
		}
	})
}

func TestAConductorThatMissesItsLeaderIsNotReady(t *testing.T) { // S7
	onGossipRig(t, 3, func(r *gossipRig) {
		lone := r.cs[2]
		r.mute.Store(true)
		r.setClosed(true, 2)
		time.Sleep(20 * time.Second)

		require.ErrorContains(r.t, lone.notReady(), "gossip_listen")
		assert.True(r.t, r.namesThePort(lone))
		for i := range gossipRigNodes {
			path := fmt.Sprintf("/v1/nodes/n%d/maintenance", i)
			code, text := askOnce(r.t, lone, "PUT", path, `{}`)
			assert.Equal(r.t, http.StatusServiceUnavailable, code, text)
			code, text = askOnce(r.t, r.cs[1], "PUT", path, `{}`)
			assert.Equal(r.t, http.StatusAccepted, code, text)
		}

		r.setClosed(false, 2)
		agree(r.t, r.cs...)
		time.Sleep(time.Second)
		r.allServe()
	})
}
