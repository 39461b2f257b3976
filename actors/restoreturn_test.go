// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// slowLines are lines that take a while to open. A closed one is always due.
type slowLines struct {
	takes time.Duration
	open  sync.Map
}

func (l *slowLines) Track(*node.Node, string) {}
func (l *slowLines) Release(uuid string)      { l.open.Delete(uuid) }

func (l *slowLines) Due(uuid string) bool {
	_, open := l.open.Load(uuid)
	return !open
}

func (l *slowLines) Open(ctx context.Context, n *node.Node, _ bmc.Serial, _ bmc.Permit) error {
	if l.Due(n.UUID) && !ctxtime.Sleep(ctx, l.takes) {
		return ctx.Err()
	}
	l.open.Store(n.UUID, true)
	return nil
}

// takeOverLines enables consoles, and hands them to a conductor whose requests wait for no other lock.
func takeOverLines(t *testing.T, count int, opening time.Duration) (*world, []string) {
	w, first := lineWorld(t, &slowLines{})
	ids := []string{first}
	for len(ids) < count {
		id := w.create(withConsole)
		w.must(id, node.SetConsole{Enabled: true})
		ids = append(ids, id)
	}
	time.Sleep(time.Second)

	w.end()
	w.start(node.Owner{Name: "c2", Incarnation: 8}, func(cfg *Config) {
		cfg.Drivers = w.f.cfg.Drivers
		cfg.Lines = &slowLines{takes: opening}
		cfg.LockRetry = 0
	})
	time.Sleep(time.Millisecond)
	return w, ids
}

// unclaimed returns the nodes that the first conductor still owns.
func (w *world) unclaimed() (ids []string) {
	w.store.Nodes(nil, func(n *node.Node) bool {
		if n.Owner.Name == self().Name {
			ids = append(ids, n.UUID)
		}
		return true
	})
	return ids
}

func (w *world) restoreEvents(id string) []string {
	return slices.DeleteFunc(w.events(id), func(e string) bool { return !strings.Contains(e, "console_restore") })
}

var (
	restorePair = []string{"node.console_restore.start", "node.console_restore.end"}
	givenUpPair = []string{"node.console_restore.start", "node.console_restore.error"}
)

func TestLinesAreRestoredInTurns(t *testing.T) { // N4
	slow.Costly(t)
	const lines = 5 * restoreTurns
	for _, opening := range []time.Duration{time.Millisecond, 20 * time.Second} {
		bubble.Test(t, func(t *testing.T) {
			w, ids := takeOverLines(t, lines, opening)
			time.Sleep(crowdPause / 2)
			assert.Len(t, w.unclaimed(), lines-restoreTurns)

			time.Sleep(crowdPause*3/2 + 10*time.Millisecond)
			assert.Equal(t, opening < longestTurn, len(w.unclaimed()) == 0, "a quick restore ends its turn early")

			time.Sleep(4 * longestTurn)
			assert.Empty(t, w.unclaimed(), "a slow restore does not keep its turn")

			time.Sleep(time.Minute)
			for _, id := range ids[lines-3:] {
				assert.Equal(t, restorePair, w.restoreEvents(id))
			}
		})
	}
}

func TestARestoreGivesWayAndBeginsAgain(t *testing.T) { // N4
	bubble.Test(t, func(t *testing.T) {
		w, ids := takeOverLines(t, 1, 20*time.Second)
		id := ids[0]
		_, err := w.f.Do(t.Context(), id, node.Meta{DryRun: true}, node.SetPower{Target: node.PowerOff})
		require.NoError(t, err)

		for _, request := range []node.Msg{node.GetBootDevice{}, node.SetPower{Target: node.PowerOff}} {
			w.wait(id, "an attempt", (*node.Node).RestoresConsole)
			asked := time.Now()
			w.must(id, request)
			assert.Zero(t, time.Since(asked))
		}

		time.Sleep(time.Minute)
		want := slices.Concat(slices.Repeat(givenUpPair, 3), restorePair) // for the dry run too
		assert.Equal(t, want, w.restoreEvents(id))

		w.f.cfg.Lines.Release(id)
		w.f.WakeLine(id)
		time.Sleep(time.Minute)
		assert.Equal(t, slices.Concat(want, restorePair), w.restoreEvents(id), "the next outage has its own pair")
	})
}

func TestARestoreThatIsCutShortGetsItsError(t *testing.T) { // N4
	for name, c := range map[string]struct {
		interrupt func(w *world, id string)
		want      []string
	}{
		"disabled": {func(w *world, id string) { w.must(id, node.SetConsole{}) }, givenUpPair},
		"moved": {func(w *world, id string) {
			command := w.hang(id, node.SetPower{Target: node.PowerOn})
			w.end()
			close(command)
			w.start(node.Owner{Name: "c3", Incarnation: 9}, func(cfg *Config) {
				cfg.Drivers = w.f.cfg.Drivers
				cfg.Lines = &slowLines{}
			})
		}, slices.Concat(givenUpPair, restorePair)},
	} {
		bubble.Test(t, func(t *testing.T) {
			w, ids := takeOverLines(t, 1, 20*time.Second)
			w.wait(ids[0], "an attempt", (*node.Node).RestoresConsole)
			c.interrupt(w, ids[0])

			time.Sleep(2 * time.Minute)
			assert.Equal(t, c.want, w.restoreEvents(ids[0]), name)
		})
	}
}

func TestALineThatGaveWayWaitsForThePowerAction(t *testing.T) { // N4
	bubble.Test(t, func(t *testing.T) {
		w, ids := takeOverLines(t, 1, time.Second)
		command := w.hang(ids[0], node.SetPower{Target: node.PowerOn})
		time.Sleep(2 * time.Second)
		assert.True(t, w.f.cfg.Lines.Due(ids[0]))

		close(command)
		time.Sleep(time.Minute)
		assert.Equal(t, slices.Concat(givenUpPair, restorePair), w.restoreEvents(ids[0]))
	})
}

func TestATurnEndsWithItsConsole(t *testing.T) { // N4
	bubble.Test(t, func(t *testing.T) {
		w, _ := takeOverLines(t, restoreTurns+2, time.Second)
		waiting := w.unclaimed()
		w.must(waiting[0], node.SetConsole{})
		w.must(waiting[1], node.DeleteNode{})

		time.Sleep(time.Minute)
		assert.Empty(t, w.restoreEvents(waiting[0]))
		assert.Empty(t, w.restoreEvents(waiting[1]))
		assert.Empty(t, w.f.restores)
	})
}
