// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// A trap arrives at the conductor that the BMC was configured with. Traps for other conductors' nodes are forwarded to their owners in
// batches, so that a sender cannot cause more than one scan of the nodes per batch.
const (
	relayMost  = 1024                   // BMCs in a batch; more are dropped, and the power sync catches up
	relayEvery = 250 * time.Millisecond // between two batches
	relayCalls = 8                      // calls at once
	relayTime  = 2 * time.Second        // for each of them
)

// Relay forwards BMC traps to the conductors that own the nodes.
type Relay struct {
	Hop  *Hop // to be set before Run
	bmcs chan netip.Addr
}

// NewRelay returns an empty Relay.
func NewRelay() *Relay { return &Relay{bmcs: make(chan netip.Addr, relayMost)} }

// Add queues the BMC of a trap that is for no node of this conductor. A nil Relay, in a lone conductor, drops it.
func (r *Relay) Add(bmc netip.Addr) {
	if r == nil {
		return
	}
	select {
	case r.bmcs <- bmc:
	default: // the queue is full
	}
}

// Run forwards traps until ctx ends.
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
		if !ctxtime.Sleep(ctx, relayEvery) {
			return nil
		}
	}
}

// behind returns other conductors' nodes behind these BMCs, with the hint for each. Only a node's owner knows what its host name
// resolves to, so each owner of such nodes gets, through one of them, all BMCs that match no record.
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
