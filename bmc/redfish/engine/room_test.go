// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyAPoolOfNoGivenSizeBorrows(t *testing.T) {
	cfg := Defaults()
	require.NotNil(t, newRoom(cfg).spare)
	cfg.KeptConnectionsGiven = true
	require.Nil(t, newRoom(cfg).spare)
	require.Nil(t, newRoom(Config{KeptConnections: 20}).spare)
}

func TestBorrowedPlacesAreBoundedInBytes(t *testing.T) {
	r := &room{spare: func() int { return 1 << 20 }}
	first := &conn{}
	require.True(t, r.take(first))
	for range 100_000 {
		r.take(&conn{})
	}
	require.Equal(t, maxPoolBytes/connBytes, r.kept())

	first.largest = 1 << 20
	require.False(t, r.take(first), "it has outgrown its place")
	require.True(t, r.take(&conn{}))
}

func TestBorrowedDescriptorsAreGivenBack(t *testing.T) {
	var spare atomic.Int64
	spare.Store(3)
	e := start(t)
	e.room.mu.Lock()
	e.room.own = 1
	e.room.spare = func() int { return int(spare.Load()) - e.room.taken }
	e.room.mu.Unlock()
	for range 5 {
		require.NoError(t, get(t, e.Open(newBMC(t, nil).place(goodPassword)), Caller{}))
	}
	require.EqualValues(t, 3, e.Stats().Kept)

	spare.Store(2)
	e.giveBack()
	require.EqualValues(t, 2, e.Stats().Kept)

	spare.Store(-100)
	e.giveBack()
	require.EqualValues(t, 1, e.Stats().Kept, "its own place stays")
}
