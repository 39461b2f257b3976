// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/cluster"
)

var c1Aside = outcome{draining: "c1", named: "c1", moves: 1}

func TestWhoStepsAside(t *testing.T) { // S21
	type path struct {
		from, to string
		rank     int // of the node among those of c1; -1 = it is another's
	}
	fiveDead := func(p path) bool { return p.rank >= 0 && p.rank < 5 }
	for _, c := range []struct {
		name  string
		nodes int
		cut   func(path) bool
		want  outcome
	}{
		{"one link", 60, func(p path) bool { return p.from == "c1" }, c1Aside},
		{"a small site", 5, func(p path) bool { return p.from == "c1" }, c1Aside},
		{"one subnet", 90, func(p path) bool { return p.from == "c1" && p.to[0] == 'a' }, c1Aside},
		{"one BMC", 60, func(p path) bool { return p.from == "c1" && p.rank == 0 }, outcome{named: "c1"}},
		{"two links", 60, func(p path) bool { return p.from != "c3" }, outcome{draining: "c1c2", named: "c1c2", moves: 2}},
		{"a subnet admits only c3", 90, func(p path) bool { return p.from != "c3" && p.to[0] == 'a' }, outcome{named: "c1c2"}},
		{"a power cut", 60, func(path) bool { return true }, outcome{failed: 60}},
		{"dead BMCs of one conductor", 60, fiveDead, outcome{failed: 5}},
	} {
		t.Run(c.name, func(t *testing.T) {
			onSite(t, c.nodes, func(t *testing.T, s *site) {
				own := s.nodesOf("c1")
				s.pass(3*time.Minute, func(from, to string) bool { return c.cut(path{from, to, slices.Index(own, to)}) })
				assert.Equal(t, c.want, s.outcome())

				s.pass(firstHoldOff+provenPause+5*time.Second, nothing)
				assert.Equal(t, outcome{moves: 2 * c.want.moves, failed: c.want.failed}, s.outcome())

				s.change(func() { s.pings = 0 })
				s.pass(30*time.Second, nothing)
				assert.Zero(t, locked(s, func() int { return s.pings }))
			})
		})
	}
}

func TestDeadBMCsDoNotHideALostLink(t *testing.T) {
	onSite(t, 90, func(t *testing.T, s *site) {
		broken := s.nodesOf("c1")[:16]
		isDead := func(_, uuid string) bool { return slices.Contains(broken, uuid) }
		s.pass(65*time.Second, isDead)
		s.pass(time.Minute, func(c, uuid string) bool { return c == "c1" || isDead(c, uuid) })
		assert.Equal(t, outcome{draining: "c1", named: "c1", moves: 1, failed: len(broken)}, s.outcome())
	})
}

func TestAFlappingLinkMovesNodesLessAndLess(t *testing.T) {
	onSite(t, 12, func(t *testing.T, s *site) {
		s.pass(10*time.Second, allOfC1)
		s.pass(time.Minute, nothing)
		assert.Zero(t, s.outcome(), "a short loss moves nothing")

		for range 6 {
			s.pass(40*time.Second, allOfC1)
			s.pass(2*time.Minute, nothing)
		}
		assert.Equal(t, outcome{draining: "c1", named: "c1", moves: 3}, s.outcome())
		assert.Contains(t, s.watchers["c1"].Report().String(), "once that has lasted 4m0s")
	})
}

func TestWhatHappensWhileAConductorStandsAside(t *testing.T) {
	for name, then := range map[string]func(*testing.T, *site){
		"an operator's drain stays": func(t *testing.T, s *site) {
			s.change(func() { s.members[0].Aside = false })
			s.pass(3*time.Minute, nothing)
			assert.Equal(t, outcome{draining: "c1", moves: 1}, s.outcome())
		},
		"an uncordon holds for this loss": func(t *testing.T, s *site) {
			s.change(func() { s.members[0] = cluster.Member{Name: "c1"} })
			s.pass(3*time.Minute, allOfC1)
			assert.Equal(t, outcome{named: "c1", moves: 1}, s.outcome())
			assert.Contains(t, s.watchers["c1"].Report().String(), "ferrite cluster drain c1")

			s.pass(30*time.Second, nothing)
			s.pass(30*time.Second, allOfC1)
			assert.Equal(t, "c1", s.outcome().draining)
		},
		"a power cut moves nothing": func(t *testing.T, s *site) {
			s.pass(3*time.Minute, everything)
			assert.Equal(t, 1, s.outcome().moves)
		},
		"the peers pause": func(t *testing.T, s *site) {
			s.change(func() { s.paused = 2 })
			s.pass(10*time.Second, allOfC1)
			s.change(func() {
				s.paused = 1
				s.members[1].Cut = true
			})
			s.pass(5*time.Second, allOfC1)
			s.change(func() { s.members[1].Cut = false })
			s.pass(3*time.Minute, allOfC1)
			assert.Equal(t, c1Aside, s.outcome())
		},
		"the peers stay away": func(t *testing.T, s *site) {
			s.change(func() {
				s.paused = 2
				s.members[0].Cut = true
			})
			s.pass(3*time.Minute, allOfC1)
			s.change(func() { s.members[0].Cut = false })
			s.pass(25*time.Second, allOfC1)
			assert.Equal(t, c1Aside, s.outcome(), "the time without a majority does not count")

			s.pass(10*time.Second, allOfC1)
			assert.Equal(t, outcome{named: "c1", moves: 2}, s.outcome())
		},
		"the last taker leaves": func(t *testing.T, s *site) {
			s.change(func() {
				s.members[1].Joining = true
				s.members[2].Group = "other"
			})
			time.Sleep(time.Second)
			assert.Empty(t, s.outcome().draining)
			s.pass(2*time.Minute, allOfC1)
			assert.Equal(t, outcome{named: "c1", moves: 2}, s.outcome())
		},
	} {
		t.Run(name, func(t *testing.T) {
			onSite(t, 12, func(t *testing.T, s *site) {
				s.pass(30*time.Second, allOfC1)
				assert.Equal(t, c1Aside, s.outcome())
				then(t, s)
			})
		})
	}
}

func TestConductorsThatEachMissAnotherSubnetComeToRest(t *testing.T) {
	onSite(t, 90, func(t *testing.T, s *site) {
		cut := func(c, uuid string) bool { return c[1]-'1' == uuid[0]-'a' }
		s.pass(3*time.Minute, cut)
		settled := s.outcome()
		assert.Empty(t, settled.draining)
		assert.Equal(t, "c1c2c3", settled.named)
		assert.Zero(t, settled.failed)

		s.pass(6*time.Minute, cut)
		for _, missed := range locked(s, func() map[string][]string { return s.silent }) {
			settled.failed += len(missed) // they cannot move
		}
		assert.Equal(t, settled, s.outcome())
	})
}

func TestABMCThatStartsDuringARoundIsNotMissed(t *testing.T) {
	onSite(t, 0, func(t *testing.T, s *site) {
		cfg := s.config(0, "c1")
		next := errors.New("no answer")
		cfg.Ping = func(context.Context, string) error {
			defer func() { next = nil }()
			return next
		}
		assert.Equal(t, reached, cfg.compare(t.Context(), []string{"a0"}, refusals{}).of("a0"))
	})
}
