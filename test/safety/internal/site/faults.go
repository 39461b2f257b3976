// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package site

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/test/safety/internal/timeline"
	"ferrite/test/safety/internal/world"
)

// blow is one kind of fault. Its random choices come from the number that it is given, so leaving it out changes no other.
type blow struct {
	name     string
	possible func(*Site) bool
	// alone says that it needs a whole cluster of one release: together with another fault it could destroy a majority's data.
	alone bool
	begin func(s *Site, m *member, choice uint64) (end func())
}

func anywhere(*Site) bool    { return true }
func withLAN(s *Site) bool   { return s.cfg.LAN != nil }
func withDisks(s *Site) bool { return s.members[0].disk != nil && s.members[0].disk.Loop }
func nothing()               {}

var blows = []blow{
	{"kill", anywhere, false, func(_ *Site, m *member, _ uint64) func() { m.stop(syscall.SIGKILL); return nothing }},
	{"restart", anywhere, false, func(_ *Site, m *member, _ uint64) func() { m.stop(syscall.SIGTERM); return nothing }},
	{"pause", anywhere, false, func(_ *Site, m *member, _ uint64) func() {
		m.process.Signal(syscall.SIGSTOP)
		return func() { m.process.Signal(syscall.SIGCONT) }
	}},
	{"partition", withLAN, false, (*Site).partition},
	{"unplug", withLAN, false, func(s *Site, m *member, _ uint64) func() {
		s.cfg.LAN.Unplug(m.index, true)
		return func() { s.cfg.LAN.Unplug(m.index, false) }
	}},
	{"hung disk", withDisks, false, func(_ *Site, m *member, _ uint64) func() { return m.disk.Freeze() }},
	{"power cut of all", anywhere, true, (*Site).blackout},
	{"bad disk", anywhere, true, (*Site).damage},
	{"older folder of one", anywhere, true, (*Site).olderFolder},
	{"backup", anywhere, true, (*Site).backUp},
	{"copy of all folders", anywhere, true, (*Site).copyFolders},
	{"other drivers", mayChangeDrivers, true, (*Site).changeDrivers},
}

// Fail injects faults until ctx ends. They are dealt like cards, so that every kind comes before any is repeated.
func (s *Site) Fail(ctx context.Context) {
	rnd := world.Stream(s.cfg.Seed, 's', 0)
	for _, b := range blows {
		s.Faults[b.name] = 0
	}
	var deck []int
	for round := 0; ctxtime.Sleep(ctx, world.Between(rnd, 4*time.Second, 12*time.Second)); round++ {
		if len(deck) == 0 {
			deck = rnd.Perm(len(blows))
		}
		s.cfg.Log.SetTroubled(true)
		if round >= 2 {
			s.upgradeOne()
		}
		s.rewindIfDue(ctx)
		s.round(ctx, rnd, blows[deck[0]])
		deck = deck[1:]
	}
	for s.mixed() {
		s.upgradeOne()
	}
	s.calmDown()
}

// LiftLateDoubt is the operator after the last fault. A flow may look at its machine, and raise doubt, long after a cold start.
func (s *Site) LiftLateDoubt(ctx context.Context) {
	for ctxtime.Sleep(ctx, 5*time.Second) {
		s.liftDoubt()
	}
}

func (s *Site) calmDown() {
	s.recover()
	s.liftDoubt()
	s.cfg.Log.SetTroubled(false)
}

// round injects one fault. A third of the time a second one hits another conductor, and as often the next round does not wait for the recovery.
func (s *Site) round(ctx context.Context, rnd *rand.Rand, first blow) {
	together := []blow{first}
	second := world.Pick(rnd, slices.DeleteFunc(slices.Clone(blows), func(b blow) bool { return b.alone || b.name == first.name })...)
	if rnd.IntN(3) == 0 && !first.alone {
		together = append(together, second)
	}
	victim, choice, lasts, waits := rnd.IntN(Conductors), rnd.Uint64(), world.Between(rnd, 2*time.Second, 14*time.Second), rnd.IntN(3) > 0
	var ends []func()
	for i, b := range together {
		if !b.possible(s) || b.alone && s.mixed() {
			continue
		}
		if b.alone {
			s.recover()
			lasts = min(lasts, 3*time.Second)
		}
		m := s.members[(victim+i)%Conductors]
		s.note(b.name, fmt.Sprintf("at %s, for %s", m.name, lasts))
		ends = append(ends, b.begin(s, m, choice))
	}
	ctxtime.Sleep(ctx, lasts)
	for _, end := range ends {
		end()
	}
	for _, m := range s.members {
		s.launch(m)
	}
	if waits {
		s.calmDown()
	}
}

func (s *Site) note(kind, details string) {
	s.Faults[kind]++
	s.cfg.Log.AddToAll(timeline.Fault{Of: "conductors", Text: kind + " " + details})
}

// partition cuts a conductor off from one or both of the others, in one direction or in both. It still reaches the machines.
func (s *Site) partition(m *member, choice uint64) func() {
	set := func(cut bool) {
		for k := range 1 + int(choice&1) {
			other := (m.index + 1 + k) % Conductors
			if s.cfg.LAN.Cut(m.index, other, cut); choice&2 == 0 {
				s.cfg.LAN.Cut(other, m.index, cut)
			}
		}
	}
	set(true)
	return func() { set(false) }
}

// blackout kills all conductors. Their disks, if they have their own, lose what was not flushed.
func (s *Site) blackout(*member, uint64) func() {
	if !withDisks(s) {
		s.killAll()
		return nothing
	}
	for _, m := range s.members {
		m.process.Signal(syscall.SIGSTOP) // a host without power acknowledges nothing more
	}
	for _, m := range s.members {
		m.disk.Cut()
	}
	s.killAll()
	for _, m := range s.members {
		m.disk.Again()
	}
	return nothing
}

// upgradeOne replaces the next conductor that runs the latest release, if there is one.
func (s *Site) upgradeOne() {
	i := slices.IndexFunc(s.members, func(m *member) bool { return m.binary != s.cfg.Binary })
	if i < 0 {
		return
	}
	s.recover()
	m := s.members[i]
	s.note("upgrade", "of "+m.name)
	m.stop(syscall.SIGTERM)
	if m.binary = s.cfg.Binary; !s.mixed() {
		s.cfg.Log.AddToAll(timeline.Mixed(false))
	}
	s.recover()
}
