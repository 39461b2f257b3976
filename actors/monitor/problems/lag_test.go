// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

// onSlowSite runs a test on machines whose logs and parts each take 40 s. So 1,000 of them need 44 checks at once.
func onSlowSite(t *testing.T, nodes, subnets int, driver string, test func(t *testing.T, s *site)) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, nodes)
		s.slow, s.slowLog = 40*time.Second, 40*time.Second
		for i := range nodes {
			s.write(i, func(n *node.Node) { n.Shard, n.Driver = fmt.Sprint(i%subnets), driver })
		}
		test(t, s.takeOver())
	})
}

// mostLate lets time pass, and returns the highest number of late checks.
func (s *site) mostLate(wait time.Duration) (most int) {
	for range wait / time.Minute {
		time.Sleep(time.Minute)
		late, _ := s.watcher.Visits.Lag()
		most = max(most, late)
	}
	return most
}

func TestSlowBMCsInManySubnetsKeepTheInterval(t *testing.T) { // M4
	const nodes = 1000
	onSlowSite(t, nodes, 200, "redfish", func(t *testing.T, s *site) {
		assert.Zero(t, s.mostLate(interval))
		assert.Equal(t, nodes, s.report().Nodes["ok"])

		before := s.watcher.LogReads.Load()
		assert.Zero(t, s.mostLate(2*interval))
		assert.InEpsilon(t, 2*nodes, s.watcher.LogReads.Load()-before, 0.05)
		assert.Zero(t, s.takeOver().mostLate(2*interval))
	})
}

func TestACrowdedSubnetLagsUntilItsBMCsAreSilent(t *testing.T) {
	onSlowSite(t, 150, 1, "redfish", func(t *testing.T, s *site) {
		assert.Zero(t, s.mostLate(interval))
		s.then(nothing, 4*interval)
		assert.Positive(t, s.mostLate(interval))

		s.then(func() {
			for _, h := range s.hosts {
				h.contact = health.Silent
			}
		}, 2*interval)
		assert.Zero(t, s.mostLate(2*interval))
	})
}

func TestFewIPMIChecksRunAtOnce(t *testing.T) {
	onSlowSite(t, 100, 100, "ipmi", func(t *testing.T, s *site) {
		s.then(nothing, 90*time.Second)
		assert.EqualValues(t, mostSharingRate, s.watcher.LogReads.Load())
	})
}
