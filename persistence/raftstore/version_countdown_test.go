// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/state"
)

// upgrade is a cluster of three that the previous release has begun. Its wall clock can jump, because a day of heartbeats would take long.
type upgrade struct {
	*crowd
	ahead atomic.Int64
}

func inUpgrade(t *testing.T, test func(*testing.T, *upgrade)) {
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		u := &upgrade{crowd: c}
		c.joinAs("c1", true, raftstore.KnowOnly(clusterversion.Floor))
		u.runOlder("c2")
		u.runOlder("c3")
		c.voters("c1", "c2", "c3")
		require.NoError(t, c.of["c1"].Versions.ReachFloor(t.Context()))
		test(t, u)
	})
}

func (u *upgrade) now() time.Time { return time.Now().Add(time.Duration(u.ahead.Load())) }

// pass lets the leader see the present state, moves the wall clock, and lets it look again.
func (u *upgrade) pass(d time.Duration) {
	time.Sleep(10 * time.Second)
	u.ahead.Add(int64(d))
	time.Sleep(10 * time.Second)
}

func (u *upgrade) restart(name string, change func(*raftstore.Config)) *raftstore.Store {
	if u.of[name] != nil {
		u.leave(name)
	}
	return u.joinAs(name, false, change)
}

func (u *upgrade) runOlder(name string) {
	s := u.restart(name, raftstore.KnowOnly(clusterversion.Floor))
	u.register(s, name, raftstore.Consent{Protocol: clusterversion.Floor})
}

// run starts conductors of this version, as package conductor does.
func (u *upgrade) run(bounds state.Bounds, names ...string) {
	for _, name := range names {
		s := u.restart(name, func(cfg *raftstore.Config) { cfg.Clock, cfg.Bounds = u.now, bounds })
		s.Versions.Watch()
		u.register(s, name, raftstore.ConsentOf(bounds))
	}
}

func (u *upgrade) status(name string) raftstore.VersionStatus {
	s := u.of[name]
	return s.Versions.Status(s.Members.List(u.t.Context()))
}

func (u *upgrade) has(want clusterversion.Version) {
	u.t.Helper()
	for name, s := range u.of {
		require.Equal(u.t, want, s.ClusterVersion(), name)
	}
}

func TestTheVersionRisesADayAfterTheLastUpgrade(t *testing.T) { // L1
	slow.Costly(t)
	inUpgrade(t, func(t *testing.T, u *upgrade) {
		u.run(state.Bounds{}, "c1", "c2")
		u.pass(48 * time.Hour)
		require.Equal(t, []raftstore.Holdup{{Name: "c3", Cause: raftstore.RunsOlder}}, u.status("c1").Holdups)

		u.run(state.Bounds{}, "c3")
		u.pass(0)
		due := u.status("c3").RisesAt
		require.WithinDuration(t, u.now().Add(24*time.Hour), due, time.Minute)
		u.run(state.Bounds{}, "c1", "c2", "c3")
		u.pass(23 * time.Hour)
		require.Equal(t, due, u.status("c2").RisesAt, "restarts and new leaders keep the countdown")
		u.has(clusterversion.Floor)

		u.leave("c3") // one that is down has consented at its last start
		u.pass(time.Hour)
		u.has(clusterversion.Newest)
		u.run(state.Bounds{}, "c3")
		u.pass(0)
		for _, dir := range u.dirs {
			format, err := os.ReadFile(filepath.Join(dir, "FORMAT"))
			require.NoError(t, err)
			require.Contains(t, string(format), `{"format":8}`)
		}
	})
}

func TestTheCountdownBeginsAgain(t *testing.T) { // L1
	slow.Costly(t)
	for name, interrupt := range map[string]func(*upgrade){
		"after keep_old_formats": func(u *upgrade) {
			u.run(state.Bounds{KeepOldFormats: true}, "c2")
			u.pass(48 * time.Hour)
			u.has(clusterversion.Floor)
			u.run(state.Bounds{}, "c2")
		},
		"after all conductors have gone back": func(u *upgrade) {
			u.restartAll(raftstore.KnowOnly(clusterversion.Floor), raftstore.Consent{Protocol: clusterversion.Floor})
			u.pass(48 * time.Hour)
			u.restartAll(func(cfg *raftstore.Config) { cfg.Clock = u.now }, raftstore.ConsentOf(state.Bounds{}))
			for _, s := range u.of { // no leader has seen an older conductor, or its registration
				s.Versions.Watch()
			}
		},
		"after an older conductor is evicted": func(u *upgrade) {
			u.runOlder("c3")
			u.leave("c3")
			u.pass(48 * time.Hour)
			require.NoError(u.t, u.of["c1"].Members.Evict(u.t.Context(), "c3"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			inUpgrade(t, func(_ *testing.T, u *upgrade) {
				u.run(state.Bounds{}, "c1", "c2", "c3")
				u.pass(23 * time.Hour)
				interrupt(u)
				u.pass(23 * time.Hour)
				u.has(clusterversion.Floor)
				u.pass(time.Hour)
				u.has(clusterversion.Newest)
			})
		})
	}
}

// restartAll stops the whole cluster, and starts it again.
func (u *upgrade) restartAll(change func(*raftstore.Config), consent raftstore.Consent) {
	names := []string{"c1", "c2", "c3"}
	for _, name := range names {
		u.leave(name)
	}
	var starting sync.WaitGroup
	for _, name := range names {
		starting.Go(func() { u.joinAs(name, false, change) })
	}
	starting.Wait()
	for _, name := range names {
		u.register(u.of[name], name, consent)
	}
}

func TestAFeatureWaitsUntilAnOperatorRaisesTheVersion(t *testing.T) { // L1
	slow.Costly(t)
	inUpgrade(t, func(t *testing.T, u *upgrade) {
		feature := clusterversion.Feature{Name: "teleportation", Needs: clusterversion.Newest}
		u.run(state.Bounds{}, "c2")
		require.ErrorContains(t, u.of["c2"].Versions.Raise(t.Context()), "runs an older version (upgrade it)")
		u.run(state.Bounds{}, "c1")
		u.run(state.Bounds{KeepOldFormats: true}, "c3")
		require.EqualError(t, u.of["c2"].Versions.Raise(t.Context()), "c3 has keep_old_formats set (restart it without that)")

		u.run(state.Bounds{}, "c3")
		err := u.of["c2"].Versions.Require(t.Context(), feature)
		require.ErrorIs(t, err, persistence.ErrVersionTooLow)
		require.ErrorContains(t, err, "teleportation needs cluster version 9, and this cluster has version 8")
		u.has(clusterversion.Floor)

		for _, s := range u.of { // followers and the leader, before and after the rise
			require.NoError(t, s.Versions.Raise(t.Context()))
			require.NoError(t, s.Versions.Require(t.Context(), feature))
		}
		cfg := u.config("c4", false)
		raftstore.KnowOnly(clusterversion.Floor)(&cfg)
		require.ErrorContains(t, <-opened(cfg), "has cluster version 9, and c4 knows only version 8")
	})
}

func TestANewClusterStartsAtTheNewestVersion(t *testing.T) { // L1
	slow.Costly(t)
	t.Parallel()
	for name, c := range map[string]struct {
		second func(*raftstore.Config)
		want   clusterversion.Version
	}{
		"of this release":       {func(*raftstore.Config) {}, clusterversion.Newest},
		"with an older founder": {raftstore.KnowOnly(clusterversion.Floor), clusterversion.Floor},
		"with keep_old_formats": {keepOldFormats, clusterversion.Floor},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, crowd *crowd) {
				s := crowd.joinAs("c1", true, func(cfg *raftstore.Config) { cfg.Net.Founders = []string{"c1", "c2"} })
				require.NoError(t, s.Versions.ReachFloor(t.Context()))
				s.Versions.Watch()
				require.Equal(t, clusterversion.Floor, s.ClusterVersion(), "c2 has not answered yet")
				crowd.joinAs("c2", false, c.second)
				time.Sleep(5 * time.Second)
				crowd.leave("c2")
				crowd.join("c2", false)
				time.Sleep(5 * time.Second)
				require.Equal(t, c.want, s.ClusterVersion())
			})
		})
	}
}

func TestAnOutdatedReleaseIsRefusedEvenBelowTheFloor(t *testing.T) { // L1
	t.Parallel()
	c := newCrowd(t)
	c.join("c1", true)
	const hello = `{"Version":1,"Knows":7,"Name":"c2","ID":"c2#1","Process":1}`
	require.Contains(t, c.greeted("c1", hello), "c2 runs a release before 0.10.0")
}
