// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// A node's first commit after a recovery may fail or come late. Any other write before it would make the old record look current.
func TestNothingOvertakesTheRecoveryOfANode(t *testing.T) { // L6
	for name, first := range map[string]func(w *world, id string){
		"a reading": func(w *world, _ string) { w.f.Sweep().Round(w.t.Context(), 10) },
		"a request": func(w *world, id string) { w.must(id, node.SetMaintenance{}) },
		"a request whose first commit fails": func(w *world, id string) {
			var commits atomic.Int32
			w.store.SetHook(func(persistence.Tx) memory.Fault {
				if commits.Add(1) == 1 {
					return memory.Fault{Err: persistence.ErrNoQuorum}
				}
				return memory.Fault{}
			})
			_, _ = w.do(id, node.SetMaintenance{}) // it may be refused for now
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				w := newWorld(t, nil)
				id := w.create(nil)
				w.must(id, node.SetProvision{Verb: "manage"})
				w.wait(id, "manageable", func(n *node.Node) bool { return n.ProvisionState == node.Manageable && idle(n) })
				w.round(id)
				key := persistence.RecoveryKey
				rev, err := w.store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key}}, Put: []persistence.Put{{Key: key, Value: []byte("id")}}})
				require.NoError(t, err)
				w.m.set(func() { w.m.power = node.PowerOn })

				first(w, id)
				n := w.wait(id, "a write", func(n *node.Node) bool { return n.Rev > rev && idle(n) })
				assert.True(t, n.Unread || n.PowerState == node.PowerOn, "the record counts as current")
				assert.Equal(t, "[]", w.m.sent())
			})
		})
	}
}
