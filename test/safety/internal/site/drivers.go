// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package site

import (
	"maps"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/test/safety/internal/world"
)

// fewerDrivers are settings that each take some drivers from a conductor. They leave the interfaces that new nodes get by default.
var fewerDrivers = []map[string]string{
	{"enabled-hardware-types": "ipmi"},
	{"enabled-hardware-types": "redfish"},
	{"enabled-network-interfaces": "noop,flat"},
	{"enabled-boot-interfaces": "ipxe"},
	{"enabled-hardware-types": "ipmi", "enabled-network-interfaces": "noop,flat"},
}

// complete returns the conductor that keeps all drivers, so that every node has one that can serve it when the faults have stopped.
func (s *Site) complete() *member { return s.members[s.cfg.Seed%Conductors] }

// dealDrivers gives the conductors of a new cluster different drivers, if its release allows that.
func (s *Site) dealDrivers() {
	help, err := s.Command("cluster", "--help")
	require.NoError(s.t, err)
	s.knowsMixedDrivers = strings.Contains(help, "raise-version")
	if !s.knowsMixedDrivers || s.mixed() {
		return
	}
	s.raised = true
	rnd := world.Stream(s.cfg.Seed, 'd', 0)
	for _, m := range s.members {
		if m != s.complete() {
			m.drivers = world.Pick(rnd, fewerDrivers...)
		}
	}
}

func mayChangeDrivers(s *Site) bool { return s.knowsMixedDrivers }

// changeDrivers restarts a conductor with other drivers, which may be all of them. It first finishes an upgrade, so that the search
// also meets the rise of the cluster version.
func (s *Site) changeDrivers(m *member, choice uint64) func() {
	s.raised = s.raised || testwait.Poll(time.Minute, func() bool {
		_, err := s.Command("cluster", "raise-version", "--yes", "--api", s.APIs()[0])
		return err == nil
	})
	require.True(s.t, s.raised, "the cluster version does not rise; the logs are in %s", s.cfg.Reports)
	if m == s.complete() {
		m = s.members[(m.index+1)%Conductors]
	}
	m.stop(syscall.SIGTERM)
	others := slices.DeleteFunc(append(slices.Clone(fewerDrivers), nil), func(d map[string]string) bool { return maps.Equal(d, m.drivers) })
	m.drivers = others[choice%uint64(len(others))]
	s.t.Logf("%s restarts with all drivers but for these settings: %v", m.name, m.drivers)
	return nothing
}
