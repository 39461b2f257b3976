// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"net"
	"slices"
	"time"
)

// A member that restarts may know no address of the others: the first host of a cluster has no peers in its settings. It then serves
// nothing until one of them calls it, so they call a peer that left on purpose far more often than rejoinEvery.
const (
	returnEvery  = 200 * time.Millisecond
	returnWithin = 15 * time.Minute // long enough for its host to boot
	mostLeft     = 16               // departures that wait to be handled; further ones are left to rejoin
)

// expectBack notes the gossip address of a member that handed over its nodes and left. It never blocks.
func (m *Membership) expectBack(addr string) {
	select {
	case m.left <- addr:
	default:
	}
}

// awaitReturn calls an address until a member is there again. It calls only configured peers, so that a host which was taken out of the
// cluster is not drawn back into it.
func (m *Membership) awaitReturn(addr string) {
	if !m.isPeer(addr) {
		return
	}
	tick := time.NewTicker(returnEvery)
	defer tick.Stop()
	for end := time.Now().Add(returnWithin); time.Now().Before(end); {
		select {
		case <-m.done:
			return
		case <-tick.C:
		}
		if m.gossipsAt(addr) {
			return
		}
		// A call that gets no answer lasts for seconds, and must not delay the next one. Rejoin reports a peer that stays away.
		m.wg.Go(func() { _, _ = m.list.Join([]string{addr}) })
	}
}

// isPeer reports whether one of the configured peers has this address.
func (m *Membership) isPeer(addr string) bool {
	return slices.ContainsFunc(m.cfg.Peers, func(peer string) bool {
		a, err := net.ResolveTCPAddr("tcp", m.withPort(peer))
		return err == nil && a.String() == addr
	})
}
