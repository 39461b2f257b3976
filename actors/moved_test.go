// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/state"
)

func TestNothingKeepsANodeFromBeforeItsDriveWasMoved(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		withDrive := func(n *node.Node) { n.InstanceInfo = map[string]any{"configdrive": strings.Repeat("x", 300<<10)} }
		id := w.create(withDrive)
		for range 4 { // they push the first node out of the ring of changes
			w.create(withDrive)
		}
		time.Sleep(time.Second)
		synctest.Wait()
		n, _ := w.store.Node(id)
		old := weak.Make(n)

		_, err := w.store.Commit(t.Context(), state.SwitchFormats())
		require.NoError(t, err)
		e, _, err := w.store.ResealEntry([]persistence.Key{{Kind: persistence.KindNode, ID: id}})
		require.NoError(t, err)
		require.NoError(t, w.store.Apply([]state.LogEntry{{Rev: w.store.Applied() + 1, Data: e.Encode()}})[0].Err)
		time.Sleep(reconcileEvery)
		synctest.Wait()
		runtime.GC()
		if old.Value() != nil {
			t.Error("something still holds the node with its drive")
		}
	})
}
