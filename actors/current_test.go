// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/persistence"
)

// unwatched runs a test in a world whose watch delivers nothing, so that actors hear of no write but their own.
func unwatched(t *testing.T, name string, test func(t *testing.T, w *world, id string)) {
	t.Run(name, func(t *testing.T) {
		bubble.Test(t, func(t *testing.T) {
			deaf := &deafStore{over: make(chan struct{})}
			w := newWorld(t, func(c *Config) {
				brief(50 * time.Millisecond)(c)
				deaf.Store = c.Store
				c.Store = deaf
			})
			defer close(deaf.over)
			synctest.Wait()
			test(t, w, w.create(nil))
		})
	})
}

// writeElsewhere changes a node as another conductor does that owns it for a moment.
func (w *world) writeElsewhere(id string, change func(*node.Node)) {
	w.t.Helper()
	n := w.wait(id, "it is there", idle)
	next := n.Clone()
	next.Owner = node.Owner{Name: "c2", Incarnation: 9, Epoch: n.Owner.Epoch + 1}
	change(next)
	key := persistence.Key{Kind: persistence.KindNode, ID: id}
	_, err := w.store.Commit(context.Background(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: n.Rev}}, Put: []persistence.Put{{Key: key, Value: next}}})
	require.NoError(w.t, err)
}

func TestRequestsRestOnTheCurrentRecord(t *testing.T) { // R2
	manageable := func(n *node.Node) { n.ProvisionState = node.Manageable }
	unwatched(t, "a refusal", func(t *testing.T, w *world, id string) {
		w.writeElsewhere(id, manageable)
		_, err := w.do(id, node.SetProvision{Verb: "provide"})
		require.NoError(t, err)
	})
	unwatched(t, "a dry run", func(t *testing.T, w *world, id string) {
		dry := func() error {
			_, err := w.f.Do(t.Context(), id, node.Meta{Minor: 90, DryRun: true}, node.SetProvision{Verb: "manage"})
			return err
		}
		require.NoError(t, dry())
		w.writeElsewhere(id, manageable)
		require.ErrorContains(t, dry(), "manageable")
	})
	unwatched(t, "a request that would have changed nothing", func(t *testing.T, w *world, id string) {
		w.writeElsewhere(id, func(n *node.Node) { n.Interfaces["console"] = "fake" })
		w.must(id, node.SetMaintenance{}) // this brings the actor up to date
		w.writeElsewhere(id, func(n *node.Node) { n.ConsoleEnabled = true })
		before := w.store.Applied()
		w.must(id, node.SetConsole{})
		require.Greater(t, w.store.Applied(), before, "the console is left on, and the caller was told that it is off")
	})
	unwatched(t, "a dead owner's operation that a request finds is resumed", func(t *testing.T, w *world, id string) {
		w.leave(id)
		_, err := w.do(id, node.SetProvision{Verb: "manage"})
		require.True(t, isLocked(err), "wanted a lock, got %v", err)
		w.goneOnWith(id)
	})
}
