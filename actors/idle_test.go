// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"flag"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/actors/internal/operation"
	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/persistence"
)

var (
	idleTime = flag.Duration("idle", 0, "idle time of the actors in all tests; 1us finds state that a stop loses")
	idleSeed = flag.Uint64("idle-seed", 1, "seed of TestMessagesRaceWithStopping")
)

// servesNone reports whether no seat and no actor is left.
func (w *world) servesNone() bool { return w.f.Len() == 0 && w.f.Stats().Actors == 0 }

// actorsAfterRest lets the idle time pass on the fake clock, and counts the actors that still run.
func (w *world) actorsAfterRest() int {
	time.Sleep(3 * w.f.cfg.IdleTime)
	synctest.Wait()
	return int(w.f.Stats().Actors)
}

func (w *world) letActorsStop() {
	w.t.Helper()
	require.Zero(w.t, w.actorsAfterRest(), "actors still run")
}

// spawned counts the actors that were ever started.
func (w *world) spawned() uint64 { return atomic.LoadUint64(&w.f.system.ProcessRegistry.SequenceID) }

func TestEveryFieldOfAnActorHasAFate(t *testing.T) { // S22
	keepItRunning := []string{
		"requests", "commit", "queue", "cleanUp", "gone", "guest", "orphan", "watching", "recovering", "preparing", "restoreOwed",
		"awaited", "gaveWay", "off",
	}
	survive := []string{"f", "uuid", "seat", "n", "fence", "heard", "console", "hasLine", "backoff"}
	unusedWhileIdle := []string{"now", "effect", "line", "idleTimer", "beats", "unstorable", "endTurn"}

	var fields []string
	for _, of := range []reflect.Type{reflect.TypeFor[nodeActor](), reflect.TypeFor[consoleState]()} {
		for field := range of.Fields() {
			fields = append(fields, field.Name)
		}
	}
	assert.ElementsMatch(t, slices.Concat(keepItRunning, survive, unusedWhileIdle), fields, "decide in idle.go what a stop does to a new field")
}

func TestBackgroundWorkWakesNoActor(t *testing.T) { // S22, P1
	bubble.Test(t, func(t *testing.T) {
		const nodes = 10
		w := newWorld(t, nil)
		for range nodes {
			w.manageable()
		}
		w.letActorsStop()
		w.end()
		w.start(node.Owner{Name: "c1", Incarnation: 8}, func(c *Config) { c.SyncInterval = time.Minute })
		synctest.Wait()
		time.Sleep(time.Millisecond)
		assert.Zero(t, w.f.Stats().Actors)

		time.Sleep(5 * time.Minute)
		w.f.catchUp()
		assert.EqualValues(t, nodes, w.spawned())
		assert.Equal(t, nodes, w.f.Len())
		w.m.set(func() { assert.GreaterOrEqual(t, w.m.polls, 4*nodes) })
	})
}

// countedHandles counts registrations with a driver, each of which may cost a login.
type countedHandles struct {
	bmc.Poller
	made atomic.Int32
}

func (c *countedHandles) Prepare(n *node.Node) (bmc.Handle, error) {
	c.made.Add(1)
	return c.Poller.Prepare(n)
}

func TestWakingIsNoTakeover(t *testing.T) { // S22, N4
	bubble.Test(t, func(t *testing.T) {
		lines, handles := &dyingLines{}, &countedHandles{}
		w, id := lineWorld(t, lines, func(c *Config) {
			handles.Poller = c.Drivers["ipmitool"].Poller
			c.Drivers["ipmitool"].Poller = handles
		})
		w.must(id, node.SetProvision{Verb: "manage"})
		w.wait(id, "manageable", idle)
		w.letActorsStop()
		applied, spawned, kept := w.store.Applied(), w.spawned(), w.f.seatOf(id).kept

		w.must(id, node.GetBootDevice{})
		w.letActorsStop()
		assert.Equal(t, spawned+1, w.spawned())
		assert.Equal(t, applied, w.store.Applied())
		assert.Equal(t, kept, w.f.seatOf(id).kept)
		assert.EqualValues(t, 1, handles.made.Load())
		assert.EqualValues(t, 1, lines.attempts.Load())
		assert.True(t, lines.tracked.Load())
	})
}

func TestANodeWithoutAnActorIsLetGo(t *testing.T) { // S3, S22
	for _, why := range []string{"moved", "deleted", "deleted elsewhere"} {
		t.Run(why, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				var moved atomic.Bool
				lines := &dyingLines{}
				w, id := lineWorld(t, lines, func(c *Config) { c.Wanted = func(*node.Node) bool { return !moved.Load() } })
				w.letActorsStop()

				switch why {
				case "moved":
					moved.Store(true)
					w.f.Rebalance()
				case "deleted":
					w.must(id, node.DeleteNode{})
				default:
					w.second(nil).must(id, node.DeleteNode{})
				}
				synctest.Wait()
				assert.True(t, w.servesNone())
				assert.Zero(t, w.f.Sweep().Len())
				assert.False(t, lines.tracked.Load())
			})
		})
	}
}

func TestADeadOwnersLastWriteWakesTheActor(t *testing.T) { // S3, S22
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, brief(50*time.Millisecond))
		id := w.create(nil)
		w.letActorsStop()
		w.leave(id)
		w.goneOnWith(id)
	})
}

func TestTheRetryCounterSurvivesAStop(t *testing.T) { // P2, S22
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		id := w.manageable()
		w.letActorsStop()
		w.m.set(func() { w.m.readErr = operation.ErrSilent })

		for want := 1; want <= 2; want++ {
			w.f.Sweep().Round(t.Context(), 1)
			w.letActorsStop()
			n, _ := w.store.Node(id)
			assert.GreaterOrEqual(t, n.SyncFails, want) // its regular turn may have come too
		}
	})
}

func TestTheBackoffOfAConsoleSurvivesAStop(t *testing.T) { // N4, S22
	bubble.Test(t, func(t *testing.T) {
		c := &console{}
		w := newWorld(t, c.drive)
		w.must(w.create(withConsole), node.SetConsole{Enabled: true})
		w.letActorsStop()
		w.end()
		c.fails.Store(true)
		w.start(node.Owner{Name: "c2", Incarnation: 9}, c.drive)
		w.letActorsStop()

		c.starts.Store(0)
		time.Sleep(16 * reconcileEvery)
		assert.InDelta(t, 4, c.starts.Load(), 1) // the start may have counted as a review
	})
}

// laggingStore is a replica that can claim to have applied nothing.
type laggingStore struct {
	persistence.Store
	lags atomic.Bool
}

func (s *laggingStore) Applied() node.Rev {
	if s.lags.Load() {
		return 0
	}
	return s.Store.Applied()
}

func TestAnActorStaysUntilTheReplicaHasItsRecord(t *testing.T) { // R3, S22
	bubble.Test(t, func(t *testing.T) {
		store := &laggingStore{}
		w := newWorld(t, func(c *Config) {
			store.Store = c.Store
			c.Store = store
		})
		store.lags.Store(true)
		w.create(nil)
		assert.Equal(t, 1, w.actorsAfterRest())

		store.lags.Store(false)
		w.letActorsStop()
	})
}

func TestAnActorKeepsItsSeatForAMessageOnItsWay(t *testing.T) { // S22
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) { c.IdleTime = time.Hour })
		id := w.create(nil)
		s := w.f.seatOf(id)
		before := s.count()
		w.sendInOrder(id, 1)

		assert.False(t, s.vacate(before, keepsake{}))
		assert.NotNil(t, s.occupant())
	})
}

// Each node gets bursts of messages, at about the moment at which its actor stops. A second actor would cause a conflict, or a data race.
// It needs the real clock, because a fake one stands still while a sender runs.
func TestMessagesRaceWithStopping(t *testing.T) { // S22
	slow.Costly(t)
	const nodes = 4
	bursts := slow.Size(3000, 500)
	w := newWorld(t, func(c *Config) { c.IdleTime = time.Nanosecond })

	var senders sync.WaitGroup
	for i := range uint64(nodes) {
		id := w.create(nil)
		random := rand.New(rand.NewPCG(*idleSeed, i))
		senders.Go(func() {
			for burst := 0; burst < bursts && !t.Failed(); burst++ {
				for range random.IntN(12) {
					runtime.Gosched()
				}
				w.sendInOrder(id, 1+random.IntN(3))
				if random.IntN(10) == 0 {
					_, err := w.do(id, node.SetMaintenance{On: true, Reason: strconv.Itoa(burst)})
					assert.NoError(t, err)
				}
			}
		})
	}
	senders.Wait()

	until(t, "all actors have stopped", func() bool { return w.f.Stats().Actors == 0 })
	assert.Zero(t, w.f.Stats().Conflicts)
	assert.Greater(t, w.spawned(), uint64(nodes), "no actor has stopped in between")
	t.Logf("%d actors for %d bursts", w.spawned(), nodes*bursts)
}

// sendInOrder sends messages that change nothing, without waiting between them. Each must be handled once, and in its turn.
func (w *world) sendInOrder(id string, count int) {
	handled := make(chan int, count)
	for i := range count {
		assert.True(w.t, w.f.post(id, nil, &outcome{msg: node.Done{}, leave: func() { handled <- i }}))
	}

	for want := range count {
		select {
		case got := <-handled:
			assert.Equal(w.t, want, got)
		case <-time.After(within):
			w.t.Error("a message was lost")
			return
		}
	}
}
