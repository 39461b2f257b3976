// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"encoding/json"
	"sync"
	"time"

	"ferrite/node"
)

// A subnet's nodes may be spread over several conductors, and each sees the failures of its own share alone. Of the others it knows
// what the log says: a node that has failed a reading has a count of that in its record. The shares are counted on demand, for all
// subnets at once, and not by the caller: that takes some milliseconds in a large fleet.

// part is the other conductors' share of a subnet.
type part struct{ nodes, failing, silent int } // silent includes nodes in power failure

// subnetPeers are the shares that other conductors have of the subnets, as they were counted last.
type subnetPeers struct {
	mu       sync.Mutex // guards below
	at       time.Time  // when by was counted
	by       map[string]part
	counting bool
	asked    map[*subnet]bool // are judged again when that is done
}

// Shares are counted again when they are older than an eighth of an interval, within these bounds.
const (
	sharesLeast = 50 * time.Millisecond
	sharesMost  = 10 * time.Second
)

// others are the rest of a subnet's nodes; ok false = that is not known yet, and the subnet is judged again when it is.
func (s *Sweep) others(u *subnet) (rest part, ok bool) {
	if s.f.alone {
		return part{}, true
	}
	p := &s.peers
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.at) < s.sharesAge() {
		return p.by[u.name], true
	}
	if p.asked == nil {
		p.asked = map[*subnet]bool{}
	}
	p.asked[u] = true
	s.countSoon()
	return part{}, false
}

// countSoon has the shares counted, unless they are being counted. mu of peers is held.
func (s *Sweep) countSoon() {
	if p := &s.peers; !p.counting && s.f.begin() {
		p.counting = true
		go func() {
			defer s.f.running.Done()
			s.countOthers()
		}()
	}
}

// silentAtPeers is how many BMCs of a subnet do not answer other conductors, as counted some intervals ago at most.
func (s *Sweep) silentAtPeers(u *subnet) int {
	if s.f.alone {
		return 0
	}
	p := &s.peers
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.at) > s.f.live.Load().SyncInterval {
		s.countSoon()
	}
	return p.by[u.name].silent
}

// sharesAge is how long counted shares stay valid.
func (s *Sweep) sharesAge() time.Duration {
	return min(max(s.f.live.Load().SyncInterval/8, sharesLeast), sharesMost)
}

// shares returns the other conductors' shares, recounted if necessary.
func (s *Sweep) shares() map[string]part {
	p := &s.peers
	p.mu.Lock()
	by, old := p.by, time.Since(p.at) >= s.sharesAge()
	p.mu.Unlock()
	if old {
		by = s.countOthers()
	}
	return by
}

// countOthers looks through the records of all nodes that are not this conductor's.
func (s *Sweep) countOthers() map[string]part {
	by := map[string]part{}
	s.f.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		givenUp := node.Recovering(n)
		if node.SyncSkipped(n) != "" && !givenUp || s.f.off(n, "power") != "" || s.f.cfg.Wanted(n) {
			return true
		}
		name := s.f.networkOf(n) // only their owners know what their host names resolve to
		x := by[name]
		switch {
		case givenUp:
			x.silent++
		case !n.LoggedIn(): // A6
		case n.SyncFails > 0:
			x.silent++
			x.failing++
			x.nodes++
		default:
			x.nodes++
		}
		by[name] = x
		return true
	})
	delete(by, "")
	p := &s.peers
	p.mu.Lock()
	p.at, p.by, p.counting = time.Now(), by, false
	asked := p.asked
	p.asked = nil
	p.mu.Unlock()
	for u := range asked {
		u.mu.Lock()
		u.judge()
		u.mu.Unlock()
	}
	return by
}

// seenByPeers reports whether another conductor has written to the log that the subnet is down. A conductor may own too few nodes of a
// failed rack to detect the outage itself.
func (u *subnet) seenByPeers() bool {
	if u.f.alone {
		return false
	}
	r, ok := u.f.cfg.Store.Get(netEventKey(u.name))
	b, _ := r.Value.([]byte)
	e := new(netEvent)
	if !ok || json.Unmarshal(b, e) != nil {
		return false
	}
	for name := range e.Seen {
		if name != u.f.cfg.Self.Name {
			return true
		}
	}
	return false
}
