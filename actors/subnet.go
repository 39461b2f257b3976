// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/node"
)

// When many BMCs of one subnet stop answering at once (whichever conductors own them, see subnetpeers.go), it is the network that
// failed, not the machines: no power record is touched, no node goes to maintenance, nothing is switched, until most of them answer
// again. The freeze has a time limit, after which silent BMCs count as failed.
const (
	subnetLeast  = 20        // minimum of nodes in power sync for a percentage to be meaningful
	subnetDown   = 30        // percentage of failing nodes that starts an outage
	subnetUp     = 10        // percentage that ends it; it also ends below subnetDown after two intervals without change
	subnetFreeze = time.Hour // how long power states are frozen at most
)

// subnet is a /24 of IPv4 or a /64 of IPv6 with BMCs in it, or namesNet.
type subnet struct {
	f    *Fleet
	name string

	down   atomic.Bool  // written under mu
	silent atomic.Int32 // BMCs whose last reading had no answer, in power sync or given up on; written under mu

	scout, called uint64 // ticks of the last scheduled scout reading and of the last recall; guarded by Sweep.mu

	mu      sync.Mutex // guards below, and stake.synced; stake.failing is written under it
	synced  int        // nodes in power sync
	failing int        // those of them whose last reading failed
	moved   time.Time  // when failing last changed
	since   time.Time  // when it went down last; zero = never
	wall    time.Time  // the same by the wall clock
	until   time.Time  // when it came up last
	late    bool       // it has been down for longer than states are frozen
	follows bool       // it is down on other conductors' evidence: too few local nodes fail to decide
	lost    bool       // failing nodes have moved away since it went down: their new owners must report on them
}

// subnetOf names the subnet of a node's BMC, and its address; "" = it is a name, or there is none.
func (f *Fleet) subnetOf(n *node.Node) (string, netip.Addr) {
	at, err := netip.ParseAddrPort(f.skills.Endpoint(n))
	if err != nil {
		return "", netip.Addr{}
	}
	return subnetAt(at.Addr()), at.Addr().Unmap()
}

// subnetAt names the subnet of an address.
func subnetAt(at netip.Addr) string {
	bits := 24
	if at.Is6() {
		bits = 64
	}
	p, err := at.WithZone("").Prefix(bits)
	if err != nil {
		return ""
	}
	return p.String()
}

// stake is a node's place in a network.
type stake struct {
	subnet  atomic.Pointer[subnet] // nil = not known
	failing atomic.Bool            // counted there as failing; written under subnet.mu
	silent  atomic.Bool            // counted there as silent, whether it is in power sync or not; written under subnet.mu
	synced  bool                   // counted there as in power sync; guarded by subnet.mu
}

// locate puts an entry into the subnet that its record names now. An entry with a host name stays in its resolved subnet.
func (s *Sweep) locate(e *entry, n *node.Node) {
	name, addr := s.f.subnetOf(n)
	host := ""
	if name == "" {
		host = s.f.skills.Endpoint(n)
	}
	x := e.hostName.Load()
	if x != nil && x.host == host {
		x.record(n)
		return
	}
	if x != nil {
		e.hostName.Store(nil)
		x.leave()
	}
	s.moved(e, addr)
	s.settle(e, name)
	if host != "" {
		x = &hostName{host: host}
		x.record(n)
		x.subnet.Store(s.nets.get(s.f, namesNet))
		e.hostName.Store(x)
	}
}

// settle assigns an entry to a subnet, "" = none. The entry is counted there by the caller.
func (s *Sweep) settle(e *entry, name string) {
	at := e.subnet.Load()
	if at == nil && name == "" || at != nil && at.name == name {
		return
	}
	if at != nil {
		at.count(&e.stake, false)
		at.forget(&e.stake)
	}
	if name == "" {
		e.subnet.Store(nil)
		return
	}
	e.subnet.Store(s.nets.get(s.f, name))
}

// counted notes whether an entry is in power sync. The first record of one that is given up on says that its BMC is silent.
func (s *Sweep) counted(e *entry, synced, first bool) {
	x, net, mode := e.hostName.Load(), e.subnet.Load(), e.mode.Load()
	if x != nil {
		x.takes(e, synced)
	} else if net != nil {
		net.count(&e.stake, synced)
	}
	switch {
	case mode == modeSkip && net != nil:
		net.forget(&e.stake)
	case mode == modeRecover && first && net != nil:
		net.mute(&e.stake)
	}
	if mode == modeSkip && x != nil {
		x.subnet.Load().forget(&x.stake)
	}
}

// nets are the subnets that a sweep has ever seen: their number does not grow with that of nodes.
type nets struct {
	mu    sync.Mutex // guards all
	all   map[string]*subnet
	poked chan struct{} // holds 1
}

// get is a subnet by its name.
func (n *nets) get(f *Fleet, name string) *subnet {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.all == nil {
		n.all = map[string]*subnet{}
	}
	at := n.all[name]
	if at == nil {
		at = &subnet{f: f, name: name}
		n.all[name] = at
	}
	return at
}

// count takes a node into power sync or out of it.
func (u *subnet) count(e *stake, synced bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if e.synced != synced {
		e.synced = synced
		u.synced += map[bool]int{true: 1, false: -1}[synced]
	}
	if !synced && e.failing.Load() {
		e.failing.Store(false)
		u.failing--
		u.moved = time.Now()
		u.lost = true
	}
	u.judge()
}

// answered notes whether a node's BMC answered, and reports whether the reading must be ignored for now.
func (u *subnet) answered(e *stake, yes bool) (frozen bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if e.synced && e.failing.Load() == yes {
		e.failing.Store(!yes)
		u.failing += map[bool]int{true: -1, false: 1}[yes]
		u.moved = time.Now()
	}
	u.hears(e, yes)
	u.judge()
	return u.down.Load() && !u.late
}

// early reports whether it is too soon to distinguish a node's failure from a network outage, given enough nodes for one. That holds
// for the first regular failure that this conductor sees, even with no retries left (power_state_sync_max_retries 0, or a node taken
// over with all used up). By the next one, all nodes that fail with it have been read.
func (e *entry) early(where netip.Addr, named bool, turns uint32, err error) bool {
	if named && !where.IsValid() {
		return e.hostName.Load().early()
	}
	net := e.subnet.Load()
	return net != nil && turns < 2 && !denied(err) && net.crowd()
}

// crowd reports whether there are enough nodes, of all conductors, for a failure of the whole network; unknown = yes.
func (u *subnet) crowd() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.synced >= subnetLeast {
		return true
	}
	rest, known := u.f.sweep.others(u)
	return !known || u.synced+rest.nodes >= subnetLeast
}

// frozen reports whether readings in this subnet must be ignored for now.
func (u *subnet) frozen() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.down.Load() && !u.late
}

// judge begins and ends a failure of the whole subnet. mu is held.
func (u *subnet) judge() {
	down, most := u.down.Load(), u.failing*100 > u.synced*subnetDown
	few := u.failing <= max(u.synced*subnetUp/100, min(1, u.synced*subnetDown/100)) // a small share may have one dead BMC
	switch {
	case !down && most && u.many():
		u.fail(false)
	case !down && !few && !u.steady() && u.seenByPeers():
		u.fail(true)
	case !down:
	case u.follows && most && u.many():
		u.follows = false
		u.f.sweep.nets.poke()
	case few, u.follows && !u.seenByPeers(), !u.follows && !most && u.steady():
		u.down.Store(false)
		u.until = time.Now()
		u.f.stats.subnets.Add(-1)
		u.f.sweep.recall(u, true)
		u.tell("up")
	case !u.late && time.Since(u.since) > subnetFreeze:
		u.late = true
		u.tell("late")
	}
}

// fail starts an outage. mu is held.
func (u *subnet) fail(follows bool) {
	u.since, u.wall, u.late, u.lost, u.follows = time.Now(), u.f.cfg.Clock(), false, false, follows
	u.down.Store(true)
	u.f.stats.subnets.Add(1)
	u.tell("down")
}

// many reports whether enough nodes fail to indicate an outage, in this conductor's share of the subnet if that is large enough, or
// together with the other conductors' shares. mu is held.
func (u *subnet) many() bool {
	if u.synced >= subnetLeast {
		return true
	}
	rest, known := u.f.sweep.others(u)
	nodes := u.synced + rest.nodes
	return known && nodes >= subnetLeast && (u.failing+rest.failing)*100 > nodes*subnetDown
}

// tell logs this conductor's share, and has the outage announced unless another conductor has done so. mu is held.
func (u *subnet) tell(what string) {
	title := "many BMCs of a subnet failed at once"
	if u.name == namesNet {
		title = "many host names of BMCs could not be resolved"
	}
	u.f.cfg.Logger.Warn(title, "subnet", u.name, "is", what, "failing", u.failing, "nodes", u.synced, "note", netEventText(u.name, what))
	u.f.sweep.nets.poke()
}
