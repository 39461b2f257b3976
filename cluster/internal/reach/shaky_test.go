// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/node/inventory/health"
)

// unlucky returns paths on which the chosen BMCs always fail for their own conductor, and one in so many readings for
// each other conductor. The site must answer all pings.
func (s *site) unlucky(chosen func(uuid string) bool, oneIn int) func(conductor, uuid string) bool {
	owners := map[string]string{}
	for name := range s.watchers {
		for _, uuid := range s.nodesOf(name) {
			owners[uuid] = name
		}
	}

	readings := map[[2]string]int{} // only the readers count, and they hold the site's lock
	return func(conductor, uuid string) bool {
		if !chosen(uuid) || owners[uuid] == conductor {
			return chosen(uuid)
		}
		readings[[2]string{conductor, uuid}]++
		return readings[[2]string{conductor, uuid}]%oneIn == 0
	}
}

// neverBlames lets time pass, during which no conductor may be named or move its nodes.
func (s *site) neverBlames(t *testing.T, d time.Duration, cut func(conductor, uuid string) bool) {
	t.Helper()
	for range d / (5 * time.Second) {
		s.pass(5*time.Second, cut)
		if o := s.outcome(); o.named != "" || o.moves > 0 {
			t.Fatalf("a sound conductor is blamed: %+v", o)
		}
	}
}

func inRack(uuid string) bool { return uuid[0] == 'a' }

func TestLossyBMCsAreNamedAndNoConductor(t *testing.T) { // S21
	onSite(t, 90, func(t *testing.T, s *site) {
		s.failWith(health.Silent)
		s.neverBlames(t, 5*time.Minute, s.unlucky(inRack, steadyReadings))
		warnings := s.watchers["c1"].Report().Warnings(strings.ToUpper)
		if assert.Len(t, warnings, 1) {
			assert.Regexp(t, `^BMCs in a have failed .* of A\d+, A\d+, A\d+ and \d+ other nodes$`, warnings[0])
		}

		luckyPeers := func(c, uuid string) bool { return c == "c1" && inRack(uuid) }
		for range lossyLapses {
			s.neverBlames(t, 20*time.Second, luckyPeers)
			s.neverBlames(t, time.Minute, nothing)
		}

		s.pass(lapseLasts+time.Minute, nothing)
		assert.Empty(t, s.watchers["c1"].Report().Warnings(strings.ToUpper))
	})
}

func TestBusyBMCsGetNoConductorBlamed(t *testing.T) { // S21
	for _, cause := range []health.Contact{health.NoSession, health.BadAnswer} {
		onSite(t, 18, func(t *testing.T, s *site) {
			s.failWith(cause)
			s.neverBlames(t, time.Minute, allOfC1)
			assert.Equal(t, outcome{failed: len(s.nodesOf("c1"))}, s.outcome())
		})
	}
}

func TestLossyBMCsDoNotHideALostLink(t *testing.T) {
	onSite(t, 90, func(t *testing.T, s *site) {
		s.failWith(health.Silent)
		lossy := s.unlucky(func(uuid string) bool { return inRack(uuid) && len(uuid) == 3 && uuid[1] < '4' }, 2)
		s.neverBlames(t, 2*time.Minute, lossy)
		assert.NotEmpty(t, s.watchers["c1"].Report().Warnings(strings.ToUpper))

		s.pass(2*time.Minute, func(c, uuid string) bool { return c == "c1" && inRack(uuid) || lossy(c, uuid) })
		assert.Equal(t, "c1", s.outcome().draining)
		assert.Equal(t, "c1", s.outcome().named)
	})
}

func TestANodeThatCannotMoveFailsInTheEnd(t *testing.T) { // S21
	onSite(t, 60, func(t *testing.T, s *site) {
		stuck := s.nodesOf("c1")[0]
		cut := func(c, uuid string) bool { return c == "c1" && uuid == stuck }
		s.pass(excuseLasts, cut)
		assert.Equal(t, outcome{named: "c1"}, s.outcome())

		s.pass(time.Minute, cut)
		assert.Equal(t, outcome{named: "c1", failed: 1}, s.outcome())
		assert.Equal(t, map[string]bool{stuck: true}, locked(s, func() map[string]bool { return s.missed["c1"] }))
	})
}

func TestNodesInMaintenanceDoNotMakeALossSeemLarger(t *testing.T) {
	onSite(t, 90, func(t *testing.T, s *site) {
		s.pass(10*time.Minute, func(c, uuid string) bool { return c != "c3" && (uuid[0] == 'a' || uuid[0] == 'b' && uuid[1] < '6') })
		assert.NotZero(t, s.outcome().failed)
		assert.Zero(t, s.outcome().moves)
	})
}
