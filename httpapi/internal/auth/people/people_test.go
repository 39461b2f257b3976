// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package people

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/fact"
	"ferrite/persistence/memory"
)

// rig is a registry whose log can lose its quorum.
type rig struct {
	*memory.Store
	r    *Registry
	down atomic.Bool
}

func (g *rig) Commit(ctx context.Context, tx persistence.Tx) (node.Rev, error) {
	if g.down.Load() {
		return 0, persistence.ErrNoQuorum
	}
	return g.Store.Commit(ctx, tx)
}

// withRig runs a registry and its upkeep on a fake clock.
func withRig(t *testing.T, test func(*testing.T, *rig)) {
	synctest.Test(t, func(t *testing.T) {
		g := &rig{Store: memory.New(memory.Options{})}
		defer g.Close()
		g.r = NewRegistry(g, func() apitoken.Lineage { return apitoken.Lineage{Cluster: "a"} })
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go g.r.Run(ctx, Upkeep{
			Self: "c1", Conductors: func() []string { return []string{"c1"} }, Digest: func() string { return "d1" }, Lasts: time.Hour, Log: slog.New(slog.DiscardHandler),
		})
		synctest.Wait()
		test(t, g)
	})
}

func wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func signIn(subject string, groups ...string) SignIn {
	return SignIn{Record{Issuer: "i", Subject: subject, Claims: policy.Claims{"groups": {Values: groups}}, SignedIn: time.Now()}, len(groups) > 0}
}

func (g *rig) groups(subject string) []string {
	return g.r.Find("i#" + subject).Claims["groups"].Values
}

func TestASignInWithoutAQuorumIsRecordedLater(t *testing.T) { // A9
	withRig(t, func(t *testing.T, g *rig) {
		require.NoError(t, g.r.Store(t.Context(), signIn("ann", "admins")))
		wait(time.Second)
		g.down.Store(true)
		require.Error(t, g.r.Store(t.Context(), signIn("ann", "guests")))
		require.Error(t, g.r.Store(t.Context(), signIn("bob", "admins")))
		wait(time.Minute)
		g.down.Store(false)
		require.NoError(t, g.r.Store(t.Context(), signIn("bob", "guests")))
		wait(upkeepInterval)
		assert.Equal(t, []string{"guests"}, g.groups("ann"))
		assert.Equal(t, []string{"guests"}, g.groups("bob"), "a late sign-in does not replace a newer one")
	})
}

func TestASlowClockDoesNotTurnARecordBack(t *testing.T) {
	withRig(t, func(t *testing.T, g *rig) {
		first, second := signIn("ann", "admins"), signIn("ann", "guests")
		second.SignedIn = first.SignedIn.Add(-time.Minute)
		require.NoError(t, g.r.Store(t.Context(), first))
		require.NoError(t, g.r.Store(t.Context(), second))
		assert.Equal(t, []string{"guests"}, g.groups("ann"))
		assert.WithinDuration(t, first.SignedIn, g.r.Find("i#ann").SignedIn, 0)
	})
}

func TestRecordsExpireAndBlocksStay(t *testing.T) {
	withRig(t, func(t *testing.T, g *rig) {
		assert.Equal(t, map[string]string{"c1": "d1"}, g.r.Digests())
		old := signIn("ann", "admins")
		old.SignedIn = old.SignedIn.Add(-keepEnded)
		require.NoError(t, g.r.Store(t.Context(), old))
		require.NoError(t, g.r.Block(t.Context(), policy.Block{User: "i#ann"}))
		before := g.Applied()
		wait(time.Hour - time.Minute)
		assert.Equal(t, before, g.Applied(), "nothing has changed, so nothing is committed")
		wait(2 * sweepInterval)
		assert.Empty(t, g.r.List())
		assert.Len(t, g.r.Blocks(), 1)
	})
}

func TestRecordsAndBlocksAreBounded(t *testing.T) {
	withRig(t, func(t *testing.T, g *rig) {
		require.ErrorIs(t, g.r.Store(t.Context(), signIn("large", strings.Repeat("g", maxRecordBytes))), ErrNoRoom)
		require.ErrorContains(t, g.r.Block(t.Context(), policy.Block{User: strings.Repeat("u", maxBlocksBytes)}), "is full")
		fill := func(from, to int) {
			for first := from; first < to; first += fact.MaxBatch {
				tx := persistence.Tx{If: []persistence.Cond{{Key: fact.Persons.KeyOf(nameOf(fmt.Sprint(first)))}}}
				for i := first; i < first+fact.MaxBatch; i++ {
					tx.Put = append(tx.Put, persistence.Put{Key: fact.Persons.KeyOf(nameOf(fmt.Sprint(i))), Value: []byte("{}")})
				}
				_, err := g.Commit(t.Context(), tx)
				require.NoError(t, err)
			}
		}
		fill(0, maxRecords/2)
		require.ErrorIs(t, g.r.Store(t.Context(), signIn("stranger")), ErrNoRoom)
		require.NoError(t, g.r.Store(t.Context(), signIn("ann", "admins")))
		fill(maxRecords/2, maxRecords)
		require.ErrorIs(t, g.r.Store(t.Context(), signIn("bob", "admins")), ErrNoRoom)
		require.NoError(t, g.r.Store(t.Context(), signIn("ann")), "a demotion always has room")
	})
}
