// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestActorKeepsNoCopyOfAStoredDrive(t *testing.T) {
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
}
