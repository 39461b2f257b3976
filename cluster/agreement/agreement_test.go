// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agreement

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// released is the form in which the releases up to 0.5.0 store and send their settings.
const released = `{"Valid":10000000000,"HardwareTypes":["fake-hardware","ipmi"],"Enabled":{"bios":["no-bios","fake"]}}`

var (
	usual = Settings{Valid: 10 * time.Second}
	short = Settings{Valid: time.Second}
)

func newStore(t *testing.T) *memory.Store {
	store := memory.New(memory.Options{})
	t.Cleanup(func() { assert.NoError(t, store.Close()) })
	return store
}

// start is the start of one of the living conductors.
func start(t *testing.T, store *memory.Store, settings Settings, living ...string) error {
	var members []cluster.Member
	for _, name := range living {
		members = append(members, cluster.Member{Name: name})
	}
	view := func() *cluster.View { return cluster.NewView(1, members) }
	return Party{Settings: settings, Store: store, View: view}.Agree(t.Context())
}

func TestOnlyALoneConductorChangesTheValidityOfPermits(t *testing.T) { // L4, S11
	store := newStore(t)
	require.NoError(t, start(t, store, usual, "c1", "c2"))
	require.ErrorContains(t, start(t, store, short, "c1", "c2"), "the validity of permits is 10s there and 1s here")
	require.NoError(t, start(t, store, short, "c1"))
	require.ErrorContains(t, start(t, store, usual, "c1", "c2"), "the validity of permits is 1s there and 10s here")
}

func TestTheRecordOfAReleaseIsReadAndKept(t *testing.T) { // L4
	store := newStore(t)
	rev, err := store.Commit(t.Context(), persistence.Tx{
		If: []persistence.Cond{{Key: Key}}, Put: []persistence.Put{{Key: Key, Value: []byte(released)}},
	})
	require.NoError(t, err)

	require.NoError(t, start(t, store, usual, "c1", "c2"))
	require.Error(t, start(t, store, short, "c1", "c2"))
	assert.Equal(t, rev, store.Applied(), "a conductor with a full disk can start")
}

func TestTheLeaderComparesANewcomer(t *testing.T) { // L4
	for _, newcomer := range []string{released, "another format"} {
		told, _ := usual.Differ([]byte(newcomer))
		assert.Empty(t, told, newcomer)
	}

	told, tell := short.Differ([]byte(released))
	assert.Contains(t, told, "1s there and 10s here")
	assert.Contains(t, tell, "10s there and 1s here")
}
