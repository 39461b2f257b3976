// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"sync/atomic"

	"ferrite/persistence/state"
)

const (
	// maxCarried bounds a frame with a packet. It is above the size of the largest packet between conductors.
	maxCarried = 20 << 20
	// mostCarrying bounds the bytes of the packets that no member has received yet.
	mostCarrying = 64 << 20
)

// Carrier takes packets to other members over the log's port, for when their own port is out of reach. Packets may be lost.
type Carrier struct {
	p        *port
	receive  atomic.Pointer[func(packet []byte)]
	underWay atomic.Int64 // bytes
}

// Carrier returns the carrier of a replicated log.
func (ms *Members) Carrier() *Carrier { return &ms.s.port.carrier }

// Handle sets the function that gets the packets for this member. It must neither wait nor keep them.
func (c *Carrier) Handle(receive func(packet []byte)) { c.receive.Store(&receive) }

// Carry sends a packet to the member next, which passes it on unless it is the target. It does not wait.
func (c *Carrier) Carry(next, target string, packet []byte) {
	l, _, _ := c.p.keptNow(next)
	if l == nil {
		return
	}
	body := append(state.AppendString(nil, target), packet...)
	size := int64(len(body))
	arrived := func([]byte, error) { c.underWay.Add(-size) }
	tooMuch := c.underWay.Add(size) > mostCarrying
	congested := len(l.out) > cap(l.out)/2 // a send into a full queue would wait
	if tooMuch || congested || l.send(callCarry, body, arrived) != nil {
		arrived(nil, nil)
	}
}

// arrive delivers the packet of a call, or passes it on to its target.
func (c *Carrier) arrive(body []byte) {
	r := state.Reader{Rest: body}
	target := r.String()
	if target != c.p.s.cfg.Name {
		c.Carry(target, target, r.Rest)
	} else if receive := c.receive.Load(); receive != nil {
		(*receive)(r.Rest)
	}
}
