// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster"
	"ferrite/cluster/clustertest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// closingCable is a cable on which the ports of other members can be closed.
type closingCable struct {
	Cable

	mu     sync.Mutex
	closed map[string]bool
	open   map[string][]net.Conn
}

func (c *closingCable) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := c.Cable.Dial(ctx, address)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		return nil, err
	}
	if c.closed[address] {
		return nil, errors.Join(errors.New("the port is closed"), conn.Close())
	}
	c.open[address] = append(c.open[address], conn)
	return conn, nil
}

func (c *closingCable) set(address string, closed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed[address] = closed
	for _, conn := range c.open[address] {
		_ = conn.Close()
	}
}

func (c *closingCable) dials() (n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, conns := range c.open {
		n += len(conns)
	}
	return n
}

func TestRequestsGoAroundABrokenPath(t *testing.T) { // S20
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		network := clustertest.NewNetwork()
		var cables []*closingCable
		cs := several(t, 3, func(i int, c *Config) {
			cables = append(cables, &closingCable{Cable: c.Cluster.Cable, closed: map[string]bool{}, open: map[string][]net.Conn{}})
			c.Cluster.Cable = cables[i]
			c.Cluster.Transport = func(string) (cluster.Transport, error) { return network.Listen(c.Name) }
		})
		agree(t, cs...)
		theirs := ""
		for theirs == "" {
			uuid := field(flowRig{t: t, c: cs[0]}.want(http.StatusCreated, "POST", "nodes", `{"driver":"fake-hardware"}`), "uuid")
			if n, _ := cs[0].store.Node(uuid); cs[0].placement.Owner(n) == "c3" {
				theirs = uuid
			}
		}
		named := func(text string, count int) {
			t.Helper()
			testwait.Until(t, fmt.Sprint(count, " times ", text), func() bool {
				return strings.Count(strings.Join(cs[0].parts().Status(t.Context()).Warnings, "\n"), text) == count
			})
		}
		change := func(want int, texts ...string) {
			t.Helper()
			patch := fmt.Sprintf(`[{"op":"add","path":"/description","value":"%s"}]`, time.Now())
			code, text := askOnce(t, cs[1], "PATCH", "/v1/nodes/"+theirs, patch)
			require.Equal(t, want, code, text)
			for _, part := range texts {
				assert.Contains(t, text, part)
			}
		}

		time.Sleep(5 * time.Second)
		before := cables[0].dials()
		time.Sleep(10 * time.Second)
		named("gets no answer", 0)
		assert.Equal(t, before, cables[0].dials(), "the leader's probes and questions need no new connections")

		network.Cut("c2", "c3", true)
		named("(remote_listen), so requests take the log's port", 2)
		change(http.StatusOK)
		large := make([]byte, 2<<20)
		_, err := cs[1].router.Call(t.Context(), "c3", large)
		require.NoError(t, err, "a call may be larger than an entry of the log")
		_, page := get(t, cs[1].apiURL+"/metrics")
		assert.Contains(t, page, `conductor_broken_paths{port="remote_listen"} 1`)

		cables[1].set(cs[2].membership.Self().Raft, true)
		named("(remote_listen), so requests go through c1", 2)
		named("c2 gets no answer from c3", 2)
		change(http.StatusOK)

		cs[2].openLog().Members.Carrier().Handle(func([]byte) {}) // as a release that takes no detours
		named("so it refuses changes of the nodes of c3", 1)
		change(http.StatusServiceUnavailable, "no path leads there from c2", "nothing was done")

		network.Cut("c2", "c3", false)
		cables[1].set(cs[2].membership.Self().Raft, false)
		named("gets no answer", 0)
		change(http.StatusOK)
	})
}
