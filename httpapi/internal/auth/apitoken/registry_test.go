// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package apitoken

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/policy"
	"ferrite/persistence/fact"
	"ferrite/persistence/memory"
)

type rig struct {
	*Registry
	t       *testing.T
	store   *memory.Store
	removed atomic.Bool
}

// withRig runs a registry and its upkeep on a fake clock.
func withRig(t *testing.T, test func(*rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{t: t, store: memory.New(memory.Options{})}
		defer r.store.Close()
		r.Registry = NewRegistry(r.store, func() Lineage { return Lineage{Cluster: "a"} })
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go r.Run(ctx, func(string) bool { return r.removed.Load() }, slog.New(slog.DiscardHandler))
		test(r)
	})
}

func (r *rig) create(t Token) *Token {
	created, _, err := r.Create(r.t.Context(), t)
	require.NoError(r.t, err)
	return created
}

func wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

var ann = Creator{User: "ann"}

func TestUsesAreStoredRarely(t *testing.T) {
	withRig(t, func(r *rig) {
		r.create(Token{Name: "a", Creator: ann})
		r.create(Token{Name: "b", Creator: ann})
		before := r.store.Applied()
		for range 36_000 { // an hour
			r.NoteUse(r.Find("a"), time.Now())
			r.NoteUse(r.Find("b"), time.Now())
			wait(100 * time.Millisecond) // a commit that is due at this instant must not come between the two uses
		}
		assert.InDelta(r.t, 12, int(r.store.Applied()-before), 1)
		assert.WithinDuration(r.t, time.Now(), r.Find("b").LastUsed, useResolution+gatherUses)
	})
}

func TestALateChangeBringsNoTokenBack(t *testing.T) {
	withRig(t, func(r *rig) {
		old := r.create(Token{Name: "a", Creator: ann})
		r.NoteUse(old, time.Now())
		require.NoError(r.t, r.Revoke(r.t.Context(), old))
		require.NoError(r.t, r.Confirm(r.t.Context(), old))
		wait(time.Minute)
		assert.Nil(r.t, r.Find("a"))

		successor := r.create(Token{Name: "a", Creator: ann})
		r.NoteUse(old, time.Now())
		require.NoError(r.t, r.Revoke(r.t.Context(), old))
		wait(time.Minute)
		assert.Equal(r.t, successor, r.Find("a"))
	})
}

func TestTokensEndWithTheirCreator(t *testing.T) {
	withRig(t, func(r *rig) {
		r.create(Token{Name: "local", Creator: ann})
		r.create(Token{Name: "person", Creator: Creator{Person: &policy.Person{Subject: "ann"}}})
		r.create(Token{Name: "short", Creator: Creator{Person: &policy.Person{}}, ExpiresAt: time.Now().Add(time.Hour)})
		for range 3 {
			r.removed.Store(true)
			wait(sweepInterval)
			r.removed.Store(false)
			wait(sweepInterval)
		}
		assert.Zero(r.t, r.Find("local").OrphanedAt, "a single sweep proves nothing")
		r.removed.Store(true)
		wait(2 * sweepInterval)
		assert.NotZero(r.t, r.Find("local").OrphanedAt)
		time.Sleep(keepEnded - time.Hour)
		assert.Len(r.t, r.List(), 3)
		wait(3 * time.Hour)
		assert.Equal(r.t, []*Token{r.Find("person")}, r.List())
	})
}

func TestOneCreatorIsBoundedAndRenewedInBatches(t *testing.T) {
	withRig(t, func(r *rig) {
		person := Creator{Person: &policy.Person{Issuer: "i", Subject: "u-1"}}
		for i := range maxPerCreator {
			r.create(Token{Name: fmt.Sprint("t", i), Creator: person})
		}
		_, _, err := r.Create(r.t.Context(), Token{Name: "more", Creator: person})
		require.ErrorContains(r.t, err, "the most for one user")
		r.create(Token{Name: "z", Creator: Creator{Person: &policy.Person{Issuer: "other", Subject: "u-1"}}})

		before := r.store.Applied()
		require.NoError(r.t, r.Renew(r.t.Context(), Creator{Person: &policy.Person{Issuer: "i", Subject: "u-1", Name: "renewed"}}))
		assert.EqualValues(r.t, maxPerCreator/fact.MaxBatch, r.store.Applied()-before)
		for _, token := range r.List() {
			assert.Equal(r.t, token.Name != "z", token.Creator.Person.Name == "renewed", token.Name)
		}
	})
}
