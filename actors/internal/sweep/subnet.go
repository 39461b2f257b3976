// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"sync"
	"sync/atomic"
	"time"
)

// When many BMCs of one subnet stop answering at once (whichever conductors own them, see peers.go), it is the network that
// failed, not the machines: their silence changes no record until most of them answer again. A BMC that answers is heard all the
// same. The freeze has a time limit, after which silent BMCs count as failed.
const (
	minNodes    = 20        // nodes in power sync that make a percentage meaningful
	downPercent = 30        // percentage of failing nodes that starts an outage
	upPercent   = 10        // percentage that ends it; it also ends below downPercent after two intervals without change
	maxFreeze   = time.Hour // how long power states are frozen at most
)

// networks holds the subnets that a sweep has ever seen. It knows neither the entries nor the wheel.
type networks struct {
	cfg      *Config
	settings *atomic.Pointer[Settings]
	down     atomic.Int64 // subnets that are down
	changed  wakeup       // an outage has changed, and is to be announced at once
	peers    peers
	revived  revived
	alarm    alarm // of the wheel

	mu  sync.Mutex // guards all
	all map[string]*subnet
}

// subnet is a /24 of IPv4 or a /64 of IPv6 with BMCs in it, or namesNet.
type subnet struct {
	nets *networks
	name string

	down   atomic.Bool  // written under mu
	silent atomic.Int32 // BMCs whose last reading had no answer, in power sync or in power failure; written under mu

	lastProbe, lastRepoll uint64 // ticks; guarded by Sweep.mu

	mu sync.Mutex // guards subnetState, and the counts of its members
	subnetState
}

// subnetState is what this conductor sees of a subnet.
type subnetState struct {
	synced     int       // nodes in power sync
	failing    int       // those of them whose last reading failed
	lastChange time.Time // of failing
	downAt     time.Time // when it went down last; zero = never
	downAtWall time.Time // the same by the wall clock
	upAt       time.Time // when it came up last
	active     bool      // it is down; set only in a snapshot
	expired    bool      // it has been down for longer than maxFreeze
	follows    bool      // it is down on other conductors' evidence, because too few local nodes fail to decide
	nodesLeft  bool      // failing nodes have moved away since it went down, so their new owners must report on them
}

// member is a node's membership in a network. The subnet's mutex guards synced and the writes of the flags. Without a subnet, its
// methods do nothing.
type member struct {
	subnet  atomic.Pointer[subnet] // nil = it is not known
	failing atomic.Bool            // it is counted as failing
	silent  atomic.Bool            // it is counted as silent, whether it is in power sync or not
	synced  bool                   // it is counted as in power sync
}

// revived holds the subnets whose silent BMCs the wheel polls at its next tick.
type revived struct {
	mu  sync.Mutex       // guards all
	all map[*subnet]bool // true = the whole subnet is back; false = a single BMC has answered
}

func (r *revived) add(u *subnet, wholly bool) {
	defer u.nets.alarm.ring()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[*subnet]bool{}
	}
	r.all[u] = r.all[u] || wholly
}

func (r *revived) any() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.all) > 0
}

func (r *revived) take() (all map[*subnet]bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	all, r.all = r.all, nil
	return all
}

// get returns the subnet of a name, or nil for "".
func (n *networks) get(name string) *subnet {
	if name == "" {
		return nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.all[name] == nil {
		n.all[name] = &subnet{nets: n, name: name}
	}
	return n.all[name]
}

// snapshot iterates over the state of all subnets by name. The loop's body must not call get.
func (n *networks) snapshot(yield func(string, subnetState) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for name, u := range n.all {
		u.mu.Lock()
		state := u.subnetState
		state.active = u.down.Load()
		u.mu.Unlock()
		if !yield(name, state) {
			return
		}
	}
}

// step is +1 for true and -1 for false.
func step(up bool) int32 {
	if up {
		return 1
	}
	return -1
}

// setSynced takes the node into the subnet's power sync or out of it.
func (m *member) setSynced(synced bool) {
	u := m.subnet.Load()
	if u == nil {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if m.synced != synced {
		m.synced = synced
		u.synced += int(step(synced))
	}
	if !synced && m.failing.Swap(false) {
		u.failing--
		u.lastChange, u.nodesLeft = time.Now(), true
	}
	u.judge()
}

// setSilent counts the BMC as silent or not without a reading: because the node's record says so, or because it is no longer polled.
func (m *member) setSilent(silent bool) {
	if u := m.subnet.Load(); u != nil {
		u.mu.Lock()
		defer u.mu.Unlock()
		if m.silent.Swap(silent) != silent {
			u.silent.Add(step(silent))
		}
	}
}

// leave takes the node out of all counts of its subnet.
func (m *member) leave() {
	m.setSynced(false)
	m.setSilent(false)
}

// observe notes whether the node's BMC answered, and reports whether a failure must be ignored for now. When a silent BMC answers, the
// other silent ones are polled.
func (m *member) observe(answered bool) (frozen bool) {
	u := m.subnet.Load()
	if u == nil {
		return false
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if m.synced && m.failing.Swap(!answered) == answered {
		u.failing += int(step(!answered))
		u.lastChange = time.Now()
	}
	if m.silent.Swap(!answered) == answered && u.silent.Add(step(!answered)) > 0 && answered {
		u.nets.revived.add(u, false)
	}
	u.judge()
	return u.down.Load() && !u.expired
}

// frozen reports whether failures in this subnet must be ignored for now.
func (u *subnet) frozen() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.down.Load() && !u.expired
}

// outlastedFreeze reports whether the subnet is down, and has been for longer than maxFreeze. u may be nil.
func (u *subnet) outlastedFreeze() bool { return u != nil && u.down.Load() && !u.frozen() }

// wentDownAfter reports whether the subnet is in an outage that began after a time in Unix nanoseconds. u may be nil.
func (u *subnet) wentDownAfter(at int64) bool {
	if u == nil || !u.down.Load() {
		return false
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.down.Load() && at < u.downAt.UnixNano()
}

// largeEnough reports whether all conductors together have enough nodes here for an outage, or may have.
func (u *subnet) largeEnough() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.synced >= minNodes {
		return true
	}
	rest, known := u.nets.peerShare(u)
	return !known || u.synced+rest.nodes >= minNodes
}

// judge begins and ends an outage. mu is held.
func (u *subnet) judge() {
	down, most := u.down.Load(), u.failing*100 > u.synced*downPercent
	few := u.failing <= max(u.synced*upPercent/100, min(1, u.synced*downPercent/100)) // a small share may have one dead BMC
	switch {
	case !down && most && u.significant():
		u.beginOutage(false)
	case !down && !few && !u.steady() && u.downAtPeers():
		u.beginOutage(true)
	case !down:
	case u.follows && most && u.significant():
		u.follows = false
		u.nets.changed.signal()
	case few, u.follows && !u.downAtPeers(), !u.follows && !most && u.steady():
		u.down.Store(false)
		u.upAt = time.Now()
		u.nets.down.Add(-1)
		u.nets.revived.add(u, true)
		u.announce("up")
	case !u.expired && time.Since(u.downAt) > maxFreeze:
		u.expired = true
		u.announce("late")
	}
}

// beginOutage freezes the subnet. mu is held.
func (u *subnet) beginOutage(follows bool) {
	u.downAt, u.downAtWall, u.expired, u.nodesLeft, u.follows = time.Now(), u.nets.cfg.Clock(), false, false, follows
	u.down.Store(true)
	u.nets.down.Add(1)
	u.announce("down")
}

// significant reports whether enough nodes fail to indicate an outage, in this conductor's share of the subnet if that is large enough,
// or together with the other conductors' shares. mu is held.
func (u *subnet) significant() bool {
	if u.synced >= minNodes {
		return true
	}
	rest, known := u.nets.peerShare(u)
	nodes := u.synced + rest.nodes
	return known && nodes >= minNodes && (u.failing+rest.failing)*100 > nodes*downPercent
}

// steady reports whether the subnet has been unchanged long enough to assume that its silent BMCs failed individually. mu is held.
func (u *subnet) steady() bool {
	return time.Since(u.lastChange) > 2*u.nets.settings.Load().Interval+u.nets.cfg.Settle
}

// announce logs this conductor's share, and has the event published unless another conductor has done so. mu is held.
func (u *subnet) announce(event string) {
	title := "many BMCs of a subnet failed at once"
	if u.name == namesNet {
		title = "many host names of BMCs could not be resolved"
	}
	u.nets.cfg.Logger.Warn(title, "subnet", u.name, "is", event, "failing", u.failing, "nodes", u.synced, "note", eventText(u.name, event))
	u.nets.changed.signal()
}
