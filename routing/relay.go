// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"ferrite/node"
)

// A trap comes to whichever conductor the BMC was configured with. What is not for this one's nodes is told to the conductor of the
// node, a batch at a time: nobody who sends traps makes a conductor look through its nodes more often than that.
const (
	relayMost  = 1024                   // BMCs in a batch; more are passed over, the power sync finds what they meant
	relayEvery = 250 * time.Millisecond // between two batches
	relayCalls = 8                      // calls at once
	relayTime  = 2 * time.Second        // for each of them
)

// Relay tells other conductors of traps of their nodes' BMCs.
type Relay struct {
	Hop  *Hop // to be set before Run
	bmcs chan netip.Addr
}

// NewRelay makes one that has nothing to tell yet.
func NewRelay() *Relay { return &Relay{bmcs: make(chan netip.Addr, relayMost)} }

// Add takes the BMC of a trap that is for no node of this conductor. A nil Relay, in a lone one, passes it over.
func (r *Relay) Add(bmc netip.Addr) {
	if r == nil {
		return
	}
	select {
	case r.bmcs <- bmc:
	default: // too much to tell
	}
}

// Run tells of them until ctx ends.
func (r *Relay) Run(ctx context.Context) error {
	room := make(chan struct{}, relayCalls)
	var calls sync.WaitGroup
	defer calls.Wait()
	for {
		batch := map[netip.Addr]bool{}
		select {
		case <-ctx.Done():
			return nil
		case a := <-r.bmcs:
			batch[a] = true
		}
		for more := true; more && len(batch) < relayMost; {
			select {
			case a := <-r.bmcs:
				batch[a] = true
			default:
				more = false
			}
		}
		for uuid, hint := range r.behind(batch) {
			select {
			case <-ctx.Done():
				return nil
			case room <- struct{}{}:
			}
			calls.Go(func() {
				defer func() { <-room }()
				limit, cancel := context.WithTimeout(ctx, relayTime)
				defer cancel()
				_, _ = r.Hop.Do(limit, uuid, node.Meta{}, hint) // a hint: the power sync does not need it
			})
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(relayEvery):
		}
	}
}

// behind are the nodes of other conductors that have one of these BMCs, and what they are to be told. What names resolve to is
// known to the conductors of their nodes alone: each that has one with a name is told, at one of those, of all BMCs that no
// record has.
func (r *Relay) behind(bmcs map[netip.Addr]bool) map[string]node.GetConfirmed {
	place, out := r.Hop.Place, map[string]node.GetConfirmed{}
	named, found := map[string]string{}, map[netip.Addr]bool{}
	r.Hop.Store.Nodes(nil, func(n *node.Node) bool {
		host := place.drivers.Endpoint(n)
		at, err := netip.ParseAddrPort(host)
		if host == "" || err == nil && !bmcs[at.Addr()] {
			return true
		}
		to := place.Owner(n)
		switch {
		case err == nil && to == place.self:
			found[at.Addr()] = true
		case to == "" || to == place.self:
		case err == nil:
			found[at.Addr()] = true
			out[n.UUID] = node.GetConfirmed{Hint: true}
		default:
			named[to] = n.UUID
		}
		return true
	})
	var rest []netip.Addr
	for at := range bmcs {
		if !found[at] {
			rest = append(rest, at)
		}
	}
	for _, uuid := range named {
		if len(rest) > 0 {
			out[uuid] = node.GetConfirmed{BMCs: rest}
		}
	}
	return out
}
