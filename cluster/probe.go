// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"net"
	"net/netip"
)

// Probe returns nil if a packet reaches a member's router and its answer comes back, or if the member is given up meanwhile. It asks
// about a call that was never made, which every release answers, and takes no diversion.
func (r *Router) Probe(ctx context.Context, to string) error {
	o := &outgoing{to: to, done: make(chan []byte, 1)}
	r.mu.Lock()
	r.next++
	corr := r.next
	r.calls[corr] = o
	r.mu.Unlock()
	defer func() {
		r.mu.Lock()
		delete(r.calls, corr)
		r.mu.Unlock()
	}()
	r.post(to, head(frameAsk, corr, 0))
	select {
	case <-o.done:
		return nil
	case <-ctx.Done():
		if r.carries(to, 0) { // the probe waits behind a large call
			return nil
		}
		return ctx.Err()
	}
}

// Probe returns nil if a member answers a datagram. The gossip's own probes hide a broken path, because they also go through others.
func (m *Membership) Probe(_ context.Context, to Member) error {
	at, err := netip.ParseAddrPort(to.Gossip)
	if err != nil {
		return err
	}
	_, err = m.list.Ping(to.Name, net.UDPAddrFromAddrPort(at))
	return err
}
