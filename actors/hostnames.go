// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"net/netip"
	"sync"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

// A BMC may be given by host name. Each reading reveals its address, and the node then counts in that address's subnet. A failure to
// resolve says nothing about the machine or its subnet, so all nodes with host names also form a separate network, which can fail like
// any other.

// namesNet is the name of that network.
const namesNet = "names"

// namesHold is how long a name must be unresolvable before its node goes to maintenance, where many nodes have names. Drivers cache
// addresses for some minutes, so that a DNS outage hits one name after the other.
const namesHold = 2 * time.Minute

// hostName is the host name of an entry's BMC, with what it last resolved to.
type hostName struct {
	stake        // in namesNet
	host  string // with the port

	mu   sync.Mutex // guards below, and in which subnet the entry is
	gone bool       // its node has left, or has another address
	sync bool       // the node is in power sync
	at   netip.Addr // last resolved address, zero = it was never resolved
	told netip.Addr // the address in the node's record
	lost time.Time  // since when it cannot be resolved, zero = it can
}

// address is where the reading that just ended found the BMC; named false = it was not given by name.
func (e *entry) address() (at netip.Addr, named bool) {
	if e.hostName.Load() == nil {
		return at, false
	}
	h, ok := e.polled.(bmc.Named)
	if !ok {
		return at, false
	}
	return h.Address(), true
}

// unheard notes a failed reading of the BMC at this address, and reports whether the failure must be ignored for now.
func (e *entry) unheard(where netip.Addr, named bool, err error) (frozen bool) {
	if named {
		frozen = e.s.resolved(e, where)
	}
	if net := e.subnet.Load(); net != nil && (!named || where.IsValid()) {
		frozen = net.answered(&e.stake, denied(err))
	}
	return frozen
}

// resolved notes the address that an entry's name resolved to at a reading, zero = resolution failed. It reports whether that failure
// must be ignored for now.
func (s *Sweep) resolved(e *entry, at netip.Addr) (frozen bool) {
	x := e.hostName.Load()
	if x == nil {
		return false
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.gone {
		return false
	}
	if !at.IsValid() {
		if x.lost.IsZero() {
			x.lost = time.Now()
		}
		frozen = x.subnet.Load().answered(&x.stake, false)
		site := e.subnet.Load() // if that subnet is cut off, its DNS may be too
		return frozen || site != nil && site.frozen()
	}
	x.lost = time.Time{}
	if x.silent.Load() {
		x.subnet.Load().answered(&x.stake, true)
	}
	if at == x.at {
		return false
	}
	if x.at = at; at != x.told {
		e.record.And(^uint64(cleanBit)) // the address must be written to the record (S15)
	}
	s.moved(e, at)
	s.settle(e, subnetAt(at))
	if net := e.subnet.Load(); net != nil {
		net.count(&e.stake, x.sync)
	}
	return false
}

// takes adds the node to, or removes it from, the counts of namesNet and of its BMC's subnet.
func (x *hostName) takes(e *entry, synced bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.sync = synced
	x.subnet.Load().count(&x.stake, synced)
	if net := e.subnet.Load(); net != nil {
		net.count(&e.stake, synced)
	}
}

// record notes the resolved address that the node's record holds.
func (x *hostName) record(n *node.Node) {
	at, _ := netip.ParseAddr(n.Resolved)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.told = at
}

// strays reports whether the name resolves to an address other than the recorded one; false for nil.
func (x *hostName) strays() bool {
	if x == nil {
		return false
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.at.IsValid() && x.at != x.told
}

// leave takes an entry out of namesNet for good.
func (x *hostName) leave() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.gone = true
	x.subnet.Load().count(&x.stake, false)
	x.subnet.Load().forget(&x.stake)
}

// early reports whether a name became unresolvable too recently to know whether others will follow; false for nil.
func (x *hostName) early() bool {
	if x == nil {
		return false
	}
	x.mu.Lock()
	at := x.lost
	x.mu.Unlock()
	return time.Since(at) < namesHold && x.subnet.Load().crowd()
}

// networkOf is what a record says of a node's network: the subnet of its BMC or, if that has a name, namesNet.
func (f *Fleet) networkOf(n *node.Node) string {
	name, _ := f.subnetOf(n)
	if name == "" && f.skills.Endpoint(n) != "" {
		return namesNet
	}
	return name
}
