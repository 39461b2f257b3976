// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

func TestALogThatCannotBeReadIsNamedAndSpared(t *testing.T) { // M2, M4
	onFakeClock(t, 2, func(t *testing.T, s *site) {
		s.then(nothing, 2*time.Minute)
		s.then(func() { s.host(0).logFailing, s.host(0).logReads, s.commits = true, 0, 0 }, 32*interval)
		assert.Equal(t, []string{"unknown", "ok"}, []string{s.healthOf(0), s.healthOf(1)})
		unread := s.report().Unread
		require.Len(t, unread, 1)
		assert.Equal(t, []string{"event log", "n0", "forbidden"}, []string{unread[0].Source, unread[0].Hosts, unread[0].Reason})
		assert.Equal(t, []int{5, 1}, []int{s.host(0).logReads, s.commits})
		assert.Contains(t, s.then(func() { s.host(0).faults = []health.Fault{supply} }, interval), "input lost", "the parts are read instead")

		s.write(0, func(n *node.Node) { n.DriverInfo = map[string]any{"username": "admin"} })
		assert.Contains(t, s.then(func() { s.host(0).logFailing, s.host(0).log = false, []health.Entry{ecc} }, interval), "Memory", "its position was kept")
		assert.Empty(t, s.report().Unread)
	})
}

func TestBackgroundReadingsCanBeTurnedOffForOneNode(t *testing.T) { // M4
	onFakeClock(t, 2, func(t *testing.T, s *site) {
		s.then(nothing, 2*time.Minute)
		s.write(0, func(n *node.Node) { n.DriverInfo = map[string]any{health.ReadingsKey: "False"} })
		s.then(func() { *s.host(0) = host{contact: health.Answers, signs: health.Heard} }, 4*interval)
		assert.Equal(t, []string{"unknown", "ok"}, []string{s.healthOf(0), s.healthOf(1)})
		assert.Zero(t, s.host(0).logReads+s.host(0).partReads)
		s.write(0, func(n *node.Node) { n.DriverInfo = map[string]any{health.ReadingsKey: true} })
		assert.Contains(t, s.then(func() { s.host(0).log = []health.Entry{ecc} }, time.Minute), "Memory")
	})
}

func TestTheBladesOfAChassisAreCheckedOneByOne(t *testing.T) { // M4
	const blades = 16
	onFakeClock(t, blades, func(t *testing.T, s *site) {
		for i := range blades {
			s.write(i, func(n *node.Node) { n.Description = "chassis" })
		}
		s.then(func() { s.slow = 80 * time.Second }, 10*time.Minute)
		assert.Equal(t, 5, s.report().Nodes["ok"], "each takes 100 s with the controller's rest")
		s.then(nothing, 20*time.Minute)
		assert.Equal(t, blades, s.report().Nodes["ok"])
	})
}

func TestALogIsReadInWholeDailyAndWhileItsEntryIsAProblem(t *testing.T) {
	onFakeClock(t, 1, func(t *testing.T, s *site) {
		s.then(nothing, 2*time.Minute)
		s.then(nothing, fullEvery*interval)
		assert.Equal(t, 1, s.host(0).thorough)
		s.then(func() { s.host(0).log = []health.Entry{ecc} }, interval)
		s.then(func() { s.host(0).thorough = 0 }, 3*interval)
		assert.Equal(t, 3, s.host(0).thorough)
	})
}
