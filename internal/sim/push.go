// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"math/rand"
	"sync"
)

// lockedSource lets the timers of consoles share the fleet's seeded random source.
type lockedSource struct {
	mu sync.Mutex
	rand.Source
}

// Int63 draws a number.
func (s *lockedSource) Int63() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.Source.Int63()
}

// push sends a payload that is not the reply to a command. The BMC is locked.
func (b *BMC) push(s *session, kind byte, header, body []byte) {
	f := b.f
	f.pushing.Lock()
	defer f.pushing.Unlock()
	if f.pushed == nil || !s.active || b.isAway() {
		return
	}
	out := &f.pushed.Msgs[0]
	room := out.Buf()[plusLen+16:]
	n := copy(room, header)
	out.Len(s.seal(out.Buf(), kind, n+copy(room[n:], body), b.fault))
	out.Peer, out.Local = s.peer, b.address().Addr()
	fault := b.fault
	if fault == Garbage { // it needs rnd.Read, which timers may not call; the packet is as useless this way
		fault = Truncated
	}
	if f.dispatch(out, fault, b.delay()) == 1 {
		f.conn.SendOne(out)
		f.stats.out.Add(1)
	}
}

func (f *Fleet) closed() bool {
	f.pushing.Lock()
	defer f.pushing.Unlock()
	return f.pushed == nil
}
