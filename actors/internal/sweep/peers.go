// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"context"
	"sync"
	"time"

	"ferrite/node"
	"ferrite/persistence/fact"
)

// A subnet's nodes may be spread over several conductors, and each sees the failures of its own share alone. Of the others it knows
// what the log says: a node that has failed a reading has a count of that in its record. The shares are counted on demand, for all
// subnets at once, and not by the caller, because that takes some milliseconds in a large fleet.

// share is the other conductors' part of a subnet. silent includes nodes in power failure.
type share struct{ nodes, failing, silent int }

// peers holds the shares as they were counted last.
type peers struct {
	stale wakeup // they are to be counted again

	mu      sync.Mutex // guards the fields below
	at      time.Time  // when by was counted
	by      map[string]share
	waiting map[*subnet]bool // these are judged again after the next count
}

// sharesExpired reports whether the shares are older than an eighth of an interval, within bounds. peers.mu is held.
func (n *networks) sharesExpired() bool {
	return time.Since(n.peers.at) >= min(max(n.settings.Load().Interval/8, 50*time.Millisecond), 10*time.Second)
}

// peerShare returns the rest of a subnet's nodes. If that is not known yet, the subnet is judged again when it is.
func (n *networks) peerShare(u *subnet) (rest share, known bool) {
	if n.cfg.Wanted == nil {
		return share{}, true
	}
	p := &n.peers
	p.mu.Lock()
	defer p.mu.Unlock()
	if !n.sharesExpired() {
		return p.by[u.name], true
	}
	if p.waiting == nil {
		p.waiting = map[*subnet]bool{}
	}
	p.waiting[u] = true
	p.stale.signal()
	return share{}, false
}

// silentAtPeers returns how many BMCs of a subnet do not answer other conductors, as counted some intervals ago at most.
func (n *networks) silentAtPeers(u *subnet) int {
	n.peers.mu.Lock()
	defer n.peers.mu.Unlock()
	if time.Since(n.peers.at) > n.settings.Load().Interval {
		n.peers.stale.signal()
	}
	return n.peers.by[u.name].silent
}

// countPeersOnDemand refreshes the shares whenever they were found stale, until ctx ends.
func (n *networks) countPeersOnDemand(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.peers.stale:
			n.peerShares()
		}
	}
}

// peerShares returns the shares by subnet, and counts them first if necessary.
func (n *networks) peerShares() map[string]share {
	p := &n.peers
	p.mu.Lock()
	by, fresh := p.by, !n.sharesExpired() && len(p.waiting) == 0
	p.mu.Unlock()
	if fresh || n.cfg.Wanted == nil {
		return by
	}
	by = n.countPeers()
	p.mu.Lock()
	waiting := p.waiting
	p.at, p.by, p.waiting = time.Now(), by, nil
	p.mu.Unlock()
	for u := range waiting {
		u.mu.Lock()
		u.judge()
		u.mu.Unlock()
	}
	return by
}

// countPeers looks through the records of all nodes that are not this conductor's.
func (n *networks) countPeers() map[string]share {
	by := map[string]share{}
	n.cfg.Store.Nodes(nil, func(x *node.Node) bool {
		recovering := node.Recovering(x)
		if node.SyncSkipped(x) != "" && !recovering || n.settings.Load().Policy.Off(x, "power") != "" || n.cfg.Wanted(x) {
			return true
		}
		endpoint := n.cfg.Skills.Endpoint(x)
		name, _ := subnetOf(endpoint)
		if name == "" && endpoint != "" {
			name = namesNet // only its owner knows what the host name resolves to
		}
		sum := by[name]
		switch {
		case recovering:
			sum.silent++
		case !x.LoggedIn(): // A6
		case x.SyncFails > 0:
			sum.silent++
			sum.failing++
			sum.nodes++
		default:
			sum.nodes++
		}
		by[name] = sum
		return true
	})
	delete(by, "")
	return by
}

// totals counts a subnet's nodes in power sync across all conductors, and those that fail. Other conductors' nodes are judged by
// their records.
func (n *networks) totals(name string) (nodes, failing int) {
	rest := n.peerShares()[name]
	n.mu.Lock()
	defer n.mu.Unlock()
	if u := n.all[name]; u != nil {
		u.mu.Lock()
		defer u.mu.Unlock()
		return rest.nodes + u.synced, rest.failing + u.failing
	}
	return rest.nodes, rest.failing
}

// downAtPeers reports whether another conductor has written to the log that the subnet is down. A conductor may own too few nodes of a
// failed rack to detect the outage itself.
func (u *subnet) downAtPeers() bool {
	cfg := u.nets.cfg
	if cfg.Wanted == nil {
		return false
	}
	r, _ := cfg.Store.Get(fact.Outages.KeyOf(u.name))
	o, err := fact.Decode[outage](r)
	delete(o.Seen, cfg.Self.Name)
	return err == nil && len(o.Seen) > 0
}
