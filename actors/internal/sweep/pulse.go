// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"cmp"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

// SignsPolled implements bmc.SignsSink. It writes nothing for a settled node (P1).
func (e *entry) SignsPolled(signs health.Signs) {
	if e.seen.signs.Load() != uint32(signs) {
		e.seen.signs.Store(uint32(signs))
	}
}

// ExpiryPolled implements bmc.ExpirySink, in the same way.
func (e *entry) ExpiryPolled(expiry health.Expiry) {
	if e.seen.expiry.Load() != uint32(expiry) {
		e.seen.expiry.Store(uint32(expiry))
	}
}

// Pulses appends what the readings have shown of each node's health. It asks no BMC. Nearly all nodes keep their positions from one
// call to the next.
func (s *Sweep) Pulses(all []health.Pulse) []health.Pulse {
	s.index.RLock()
	defer s.index.RUnlock()
	for _, e := range s.inOrder {
		p := health.Pulse{UUID: e.uuid, Rev: node.Rev(e.want.rev.Load()), Signs: health.Signs(e.seen.signs.Load()), Events: e.seen.hints.Load()}
		p.Expiry = health.Expiry(e.seen.expiry.Load())
		p.MaybeLogin = e.seen.failure.Load()&maybeLoginBit != 0
		switch heard := p.Signs != 0 || e.lastAnswer() != 0; {
		case e.silent():
			p.Contact = cmp.Or(e.failure(), health.Silent)
		case e.synced() && e.failure() == health.RefusesLogin: // a neighbour's refusal pauses this node's readings too
			p.Contact = health.RefusesLogin
		case e.synced() && heard:
			p.Contact = health.Answers
		}
		all = append(all, p)
	}
	return all
}
