// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"context"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// loneBacklog is the Backlog of a site with one node.
type loneBacklog struct {
	node  node.Node
	waits atomic.Bool
}

func (b *loneBacklog) Empty() bool { return !b.waits.Load() }

func (b *loneBacklog) Add(_ context.Context, nodes []string) error {
	b.waits.Store(slices.Contains(nodes, "n1"))
	return nil
}

func (b *loneBacklog) Take(_ context.Context, _ int, send func([]*node.Node) error) error {
	err := send([]*node.Node{&b.node})
	b.waits.Store(err != nil)
	return err
}

func TestAfterAnOutageNovaGetsThePresentState(t *testing.T) {
	other := &node.KnownMachine{Other: &node.OtherMachine{}}
	for n, want := range map[*node.Node][]event{
		{InstanceUUID: "s1", PowerState: node.PowerOff}:                 {{"power-update", "s1", "POWER_OFF"}},
		{InstanceUUID: "s1", PowerState: node.PowerOff, Machine: other}: nil,
		{PowerState: node.PowerOff}:                                     nil,
	} {
		o := newOpenStack(t)
		o.answers = slices.Repeat([]func(http.ResponseWriter){status(http.StatusServiceUnavailable, "")}, 2)
		backlog := &loneBacklog{node: node.Node{InstanceUUID: "s1", PowerState: node.PowerOn}}
		c := caller(t, o.open())
		c.cfg.Backlog = backlog

		say(t, c, "s1 POWER_ON")
		c.drain(t.Context())
		say(t, c, "s1 POWER_OFF")
		require.Equal(t, Stats{Failed: 2}, c.Stats())

		backlog.node = *n
		c.drain(t.Context())

		var got []event
		for _, call := range o.heard()[2:] {
			got = append(got, call.events...)
		}
		assert.Equal(t, want, got)
		assert.True(t, backlog.Empty())
	}
}

func TestAnUpdatePassesTheBacklogOfOthers(t *testing.T) {
	o := newOpenStack(t)
	c := caller(t, o.open())
	backlog := &loneBacklog{}
	backlog.waits.Store(true)
	c.cfg.Backlog = backlog
	c.cfg.InBacklog = func(node string) bool { return node != "n1" }

	say(t, c, "s1 POWER_ON")
	assert.Equal(t, Stats{Sent: 1}, c.Stats())
}
