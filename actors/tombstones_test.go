// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/persistence"
)

// bury writes the tombstone that another conductor's deletion would leave.
func (w *world) bury(id string, epoch uint64) {
	key := persistence.Key{Kind: persistence.KindTombstone, ID: id}
	old, _ := w.store.Get(key)
	_, err := w.store.Commit(w.t.Context(), persistence.Tx{
		If:  []persistence.Cond{{Key: key, Rev: old.Rev}},
		Put: []persistence.Put{{Key: key, Value: &persistence.Tombstone{Epoch: epoch, Deleted: time.Now()}}},
	})
	require.NoError(w.t, err)
}

// expiry returns the transaction that expires all tombstones.
func (w *world) expiry() persistence.Tx {
	tx, _ := persistence.Expire(w.store, persistence.ExpiredTombstones(w.store, time.Now().Add(persistence.TombstoneAge)))
	return tx
}

func (w *world) expire() {
	_, err := w.store.Commit(w.t.Context(), w.expiry())
	require.NoError(w.t, err)
}

// recreate creates a node with this UUID, and returns its epoch.
func (w *world) recreate(id string) uint64 {
	w.create(func(n *node.Node) { n.UUID = id })
	n, _ := w.store.Node(id)
	return n.Owner.Epoch
}

func TestEpochsGrowAcrossDeletionAndExpiry(t *testing.T) { // S15
	bubble.Test(t, func(t *testing.T) {
		w, id := newWorld(t, nil), uuid.NewString()
		for i, expires := range []bool{false, true, true, false, true, false} {
			require.EqualValues(t, i+1, w.recreate(id))
			w.must(id, node.DeleteNode{})
			if expires {
				w.expire()
				_, kept := w.store.Get(persistence.Key{Kind: persistence.KindTombstone, ID: id})
				require.False(t, kept)
			}
		}
	})
}

// overtaken runs a function between the preparation of the first transaction and its submission.
type overtaken struct {
	persistence.Store
	once sync.Once
	by   func()
}

func (s *overtaken) Submit(tx persistence.Tx, done func(node.Rev, error)) {
	s.once.Do(s.by)
	s.Store.Submit(tx, done)
}

func TestACreationThatIsOvertakenStillGetsAHigherEpoch(t *testing.T) { // S15
	for name, c := range map[string]struct{ buried, expires bool }{
		"by a deletion":                  {},
		"by a deletion and its expiry":   {expires: true},
		"by another deletion":            {buried: true},
		"by another deletion and expiry": {buried: true, expires: true},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				id, store := uuid.NewString(), &overtaken{}
				w := newWorld(t, func(cfg *Config) { store.Store, cfg.Store = cfg.Store, store })
				if c.buried {
					w.bury(id, 3)
				}
				store.by = func() {
					if w.bury(id, 7); c.expires {
						w.expire()
					}
				}
				require.EqualValues(t, 8, w.recreate(id))
			})
		})
	}
}

func TestALateExpiryLowersNoEpoch(t *testing.T) { // S15
	bubble.Test(t, func(t *testing.T) {
		w, id, other := newWorld(t, nil), uuid.NewString(), uuid.NewString()
		w.bury(id, 3)
		late := w.expiry()
		w.bury(id, 7)
		_, err := w.store.Commit(t.Context(), late)
		require.ErrorAs(t, err, new(*persistence.Conflict), "it would delete a newer tombstone")

		late = w.expiry()
		w.bury(other, 20)
		r, _ := w.store.Get(persistence.Key{Kind: persistence.KindTombstone, ID: other})
		first, _ := persistence.Expire(w.store, []persistence.Record{r})
		_, err = w.store.Commit(t.Context(), first)
		require.NoError(t, err)
		_, err = w.store.Commit(t.Context(), late)
		require.ErrorAs(t, err, new(*persistence.Conflict), "it would lower the floor")

		w.expire()
		require.EqualValues(t, 21, w.recreate(other))
	})
}
