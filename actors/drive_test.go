// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func TestActorKeepsNoCopyOfAStoredDrive(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		_, release, err := w.store.Stash(t.Context(), "begins the new formats")
		require.NoError(t, err)
		release()
		id := w.manageable()
		n, _ := w.store.Node(id)
		drive := strings.Repeat("x", 4<<10)
		reply, err := w.f.Do(t.Context(), id, node.Meta{}, node.UpdateNode{Base: n.Outer, Want: n.WithDrive(drive), Changed: []string{"instance_info"}})
		require.NoError(t, err)
		ref, stored := reply.(*node.Node).StoredDrive() // the reply is the actor's own state
		require.True(t, stored)
		got, err := w.store.Large(ref)
		require.NoError(t, err)
		assert.Equal(t, drive, got)
	})
}

func TestADryRunWaitsForTheLockOnlyIfItAsksTo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		id := w.create(nil)
		longer := w.f.Settings()
		longer.LockRetry = time.Minute
		w.f.Update(longer)
		w.m.set(func() { w.m.gate = make(chan struct{}) })
		w.must(id, node.SetPower{Target: node.PowerOn})
		manage := node.SetProvision{Verb: "manage"}
		_, err := w.f.Do(t.Context(), id, node.Meta{DryRun: true}, manage)
		require.True(t, isLocked(err), err)
		require.Zero(t, w.f.Stats().Parked)
		waiting := make(chan error, 1)
		go func() {
			_, err := w.f.Do(t.Context(), id, node.Meta{DryRun: true, Waits: true}, manage)
			waiting <- err
		}()
		testwait.Until(t, "a parked dry run", func() bool { return w.f.Stats().Parked == 1 })
		close(w.m.gate)
		require.NoError(t, <-waiting)
		n, _ := w.store.Node(id)
		assert.Equal(t, node.Enroll, n.ProvisionState)
	})
}
