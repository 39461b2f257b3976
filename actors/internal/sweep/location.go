// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/internal/netutil/netaddr"
	"ferrite/node"
)

// A BMC may be given by host name. Each reading reveals its address, and the node then counts in that address's subnet. A failure to
// resolve says nothing about the machine or its subnet, so all nodes with host names also form a separate network, namesNet, which can
// fail like any other.
const namesNet = "names"

// namesHold is how long a name must be unresolvable before its node goes to maintenance, where many nodes have names. Drivers cache
// addresses for some minutes, so that a DNS outage hits one name after the other.
const namesHold = 2 * time.Minute

// location is where an entry's BMC is. The node's actor assigns the subnet; for a host name the readings do, under hostName.mu.
type location struct {
	member                           // of the BMC's subnet
	host    atomic.Pointer[hostName] // nil = the BMC is given by address
	indexed netip.Addr               // the entry's key in the addressIndex, which guards it
}

// hostName is the host name of an entry's BMC, with what it last resolved to.
type hostName struct {
	member          // of namesNet
	endpoint string // with the port

	mu           sync.Mutex // guards the fields below, and in which subnet the entry is
	gone         bool       // the node has left, or has another address
	inSync       bool       // the node is in power sync
	addr         netip.Addr // the last resolved address; zero = it was never resolved
	recorded     netip.Addr // the address in the node's record
	unresolvedAt time.Time  // since when it cannot be resolved; zero = it can
}

// subnetOf returns the subnet and the address of a BMC's endpoint. The subnet is "" for a host name.
func subnetOf(endpoint string) (string, netip.Addr) {
	at, err := netip.ParseAddrPort(endpoint)
	if err != nil {
		return "", netip.Addr{}
	}
	return subnetAt(at.Addr()), at.Addr().Unmap()
}

// subnetAt names the /24 or /64 of a valid address.
func subnetAt(addr netip.Addr) string { return netaddr.Subnet(addr).String() }

// locate puts the entry into the subnet that its record names. An entry with an unchanged host name stays in its resolved subnet.
func (e *entry) locate(n *node.Node) {
	endpoint := e.s.cfg.Skills.Endpoint(n)
	host := e.net.host.Load()
	if host != nil && host.endpoint == endpoint {
		host.record(n)
		return
	}
	if host != nil {
		e.net.host.Store(nil)
		host.leave()
	}
	name, addr := subnetOf(endpoint)
	e.moveTo(name, addr)
	if name == "" && endpoint != "" {
		host = &hostName{endpoint: endpoint}
		host.record(n)
		host.subnet.Store(e.s.nets.get(namesNet))
		e.net.host.Store(host)
	}
}

// moveTo assigns the entry to an address and its subnet, "" = none. The caller has it counted there.
func (e *entry) moveTo(name string, addr netip.Addr) {
	e.indexAddress(addr)
	if u := e.net.subnet.Load(); u == nil || u.name != name {
		e.net.leave()
		e.net.subnet.Store(e.s.nets.get(name))
	}
}

// countInSubnet notes whether the entry is in power sync. The first record of a node in power failure says that its BMC is silent.
func (e *entry) countInSubnet(synced, first bool) {
	host := e.net.host.Load()
	if host != nil {
		host.mu.Lock()
		defer host.mu.Unlock()
		host.inSync = synced
		host.setSynced(synced)
	}
	e.net.setSynced(synced)
	switch mode := e.mode(); {
	case mode == modeRecover && first:
		e.net.setSilent(true)
	case mode == modeSkip:
		if e.net.setSilent(false); host != nil {
			host.setSilent(false)
		}
	}
}

// silentIn returns the network that keeps a silent BMC from answering, as far as is known: its subnet, or namesNet.
func (l *location) silentIn() *subnet {
	if host := l.host.Load(); host != nil && host.silent.Load() {
		return host.subnet.Load()
	}
	return l.subnet.Load()
}

// observeFailure counts a failed reading in the BMC's networks, and reports whether the failure must be ignored for now.
func (e *entry) observeFailure(r *result, err error) (frozen bool) {
	if r.named {
		if frozen = e.resolved(r.addr); !r.addr.IsValid() {
			return frozen
		}
	}
	return e.net.observe(bmc.Reached(err))
}

// blamesNetwork counts a failed reading, and reports whether it must be ignored: because its subnet is frozen, or
// because the fault may lie with this conductor's own link or trust store (S21).
func (e *entry) blamesNetwork(r *result, err error) bool {
	frozen := e.observeFailure(r, err)
	u := e.net.silentIn()
	cause := bmc.ContactOf(err)
	sameForAll := bmc.Reached(err) && !cause.BadCertificate()
	if e.s.cfg.Excused == nil || u == nil || sameForAll {
		return frozen
	}

	excused := e.s.cfg.Excused(e.uuid, u.name, e.lastRetry())
	return frozen || excused
}

// mayBeOutage reports whether it is too soon to distinguish a node's failure from a network outage, given enough nodes for one. That
// holds for the first regular failure that this conductor sees, even with no retries left (power_state_sync_max_retries 0, or a node
// taken over with all used up). By the next one, all nodes that fail with it have been read. A name gets namesHold instead.
func (e *entry) mayBeOutage(r *result, err error) bool {
	if !r.named || r.addr.IsValid() {
		u := e.net.subnet.Load()
		return u != nil && r.lostTurns < 2 && !bmc.Reached(err) && u.largeEnough()
	}
	host := e.net.host.Load()
	if host == nil {
		return false
	}
	host.mu.Lock()
	defer host.mu.Unlock()
	return time.Since(host.unresolvedAt) < namesHold && host.subnet.Load().largeEnough()
}

// resolved notes the address that the entry's name resolved to at a reading, zero = resolution failed. It reports whether that failure
// must be ignored for now.
func (e *entry) resolved(addr netip.Addr) (frozen bool) {
	host := e.net.host.Load()
	if host == nil {
		return false
	}
	host.mu.Lock()
	defer host.mu.Unlock()
	if host.gone {
		return false
	}
	if !addr.IsValid() {
		if host.unresolvedAt.IsZero() {
			host.unresolvedAt = time.Now()
		}
		site := e.net.subnet.Load() // if that subnet is cut off, its DNS may be too
		return host.observe(false) || site != nil && site.frozen()
	}
	if host.unresolvedAt = (time.Time{}); host.silent.Load() {
		host.observe(true)
	}
	if addr != host.addr {
		if host.addr = addr; addr != host.recorded {
			e.want.power.And(^uint64(cleanBit)) // the address must be written to the record (S15)
		}
		e.moveTo(subnetAt(addr), addr)
		e.net.setSynced(host.inSync)
	}
	return false
}

// record notes the resolved address that the node's record holds.
func (h *hostName) record(n *node.Node) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.recorded, _ = netip.ParseAddr(n.Resolved)
}

// addressChanged reports whether the name resolves to an address other than the recorded one. h may be nil.
func (h *hostName) addressChanged() bool {
	if h == nil {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.addr.IsValid() && h.addr != h.recorded
}

// leave takes the entry out of namesNet for good. h may be nil.
func (h *hostName) leave() {
	if h != nil {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.gone = true
		h.member.leave()
	}
}
