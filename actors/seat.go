// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/internal/host/wallclock"
	"ferrite/node"
)

// seat is the address of a virtual actor. It exists from a node's activation until the node is deleted or leaves this conductor, and
// holds a running actor only while there is work (S22).
type seat struct {
	since time.Time // of the activation, with its monotonic reading

	mu   sync.Mutex // guards the fields below; it is taken after Fleet.mu
	pid  *actor.PID // nil = no actor runs
	sent uint64     // counts the messages
	kept keepsake   // of the actor that has stopped last
}

// count returns how many messages have been sent. All of them are in the mailbox, or have been handled.
func (s *seat) count() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sent
}

// vacate takes the actor off the seat and reports true, unless a message has been sent since count returned sent.
func (s *seat) vacate(sent uint64, kept keepsake) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sent != sent {
		return false
	}
	s.pid = nil
	s.kept = kept
	return true
}

// occupant returns the running actor; nil = there is none.
func (s *seat) occupant() *actor.PID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.pid
}

// send gives a message to a seat's actor, and starts one if none runs. f.mu is held, so an actor that removes its seat has got
// everything that was sent before.
func (f *Fleet) send(uuid string, s *seat, m any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pid == nil {
		if s.kept.knows(m) {
			return
		}
		s.pid = f.spawn(&wake{uuid: uuid, seat: s, kept: s.kept})
	}

	s.sent++
	f.system.Root.Send(s.pid, m)
}

// spawn starts an actor with its first message.
func (f *Fleet) spawn(first any) *actor.PID {
	pid := f.system.Root.Spawn(f.props)
	f.stats.actors.Add(1)
	f.system.Root.Send(pid, first)
	return pid
}

// seatOf returns a node's seat; nil = the node is not active here.
func (f *Fleet) seatOf(uuid string) *seat {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.seats[uuid]
}

// serving returns the context for a driver that may end a wait of a node (S11).
func (f *Fleet) serving(uuid string) context.Context {
	since := time.Now()
	if s := f.seatOf(uuid); s != nil {
		since = s.since
	}
	return wallclock.WithServedSince(f.ctx, since)
}

// post sends a message to a node's actor, and reports whether the node is active here. If only is not nil, no later activation of the
// node gets the message.
func (f *Fleet) post(uuid string, only *seat, m any) bool {
	f.mu.RLock()
	defer f.mu.RUnlock()
	s := f.seats[uuid]
	if s == nil || only != nil && s != only {
		return false
	}
	f.send(uuid, s, m)
	return true
}

// report gives a node's actor a message about an outcome (nil = none), which is settled if the seat is gone.
func (f *Fleet) report(uuid string, s *seat, m any, o *outcome) {
	if !f.post(uuid, s, m) {
		f.settled(o) // the node was deleted under a released operation
	}
}

// deliver gives a request to the node's actor, and activates the node if it is not active.
func (f *Fleet) deliver(uuid string, c *call) {
	if f.post(uuid, nil, c) {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	_, release := c.msg.(node.Release)
	f.send(uuid, f.ensureLocked(&activate{uuid: uuid, guest: release}), c)
}

// ensure activates a node if it is not active.
func (f *Fleet) ensure(uuid string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ensureLocked(&activate{uuid: uuid, alone: true})
}

// ensureLocked returns a node's seat. If there is none, it makes one, whose actor begins with m.
func (f *Fleet) ensureLocked(m *activate) *seat {
	if s := f.seats[m.uuid]; s != nil {
		return s
	}
	s := &seat{since: time.Now()}
	f.seats[m.uuid] = s
	m.seat = s

	s.mu.Lock()
	defer s.mu.Unlock()
	s.pid = f.spawn(m)
	return s
}

// forget removes a seat, and lets its actor, which is the caller, stop once it has handled what was sent to it. The next request
// activates the node anew. It reports false if the seat is gone already.
func (f *Fleet) forget(uuid string, s *seat) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.seats[uuid] != s {
		return false
	}
	delete(f.seats, uuid)
	f.stats.actors.Add(-1)
	f.system.Root.Poison(s.occupant())
	return true
}
