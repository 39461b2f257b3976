// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

// rejoin contacts peers that are not members, at once and then periodically.
func (m *Membership) rejoin() {
	t := time.NewTimer(0)
	defer t.Stop()
	told := map[string]bool{} // peers that have been logged since they answered last
	deaf := 0
	contacted := sync.OnceFunc(func() { close(m.contacted) })
	for {
		select {
		case <-m.done:
			return
		case <-m.ask:
			m.read()
			continue
		case addr := <-m.left:
			m.wg.Go(func() { m.awaitReturn(addr) })
			continue
		case <-t.C:
		}
		t.Reset(rejoinEvery)
		m.read()
		missing := m.strangers()
		maps.DeleteFunc(told, func(peer string, _ bool) bool { return !slices.Contains(missing, peer) })
		for _, peer := range missing {
			_, err := m.list.Join([]string{peer})
			if err == nil {
				contacted()
			} else if !told[peer] {
				told[peer] = true
				m.cfg.Logger.Warn("a peer does not answer, it is tried again; is it up, and has it the same cluster key?", "peer", peer, "keys_here", m.Self().Keys, "error", strings.Join(strings.Fields(err.Error()), " "))
			}
		}
		contacted()
		if !m.gossipsAlone() || len(missing) == 0 {
			deaf = 0
		} else if deaf++; deaf%deafRounds == 0 { // all others may have dropped this member's primary key
			m.keys.turn()
		}
	}
}

// strangers returns the addresses of the peers and members that gossip does not report.
func (m *Membership) strangers() (out []string) {
	known := map[string]bool{m.Addr(): true}
	for _, x := range m.View().Members {
		if !known[x.Gossip] && !m.gossipsAt(x.Gossip) {
			out = append(out, x.Gossip)
		}
		known[x.Gossip] = true
	}
	for _, p := range m.cfg.Peers {
		p = m.withPort(p)
		if a, err := net.ResolveTCPAddr("tcp", p); err != nil || !known[a.String()] {
			out = append(out, p)
		}
	}
	return out
}

// withPort is a peer's address with our own port if it has none.
func (m *Membership) withPort(peer string) string {
	if _, _, err := net.SplitHostPort(peer); err == nil {
		return peer
	}
	_, port, _ := net.SplitHostPort(m.Addr())
	return net.JoinHostPort(peer, port)
}

// Others reports whether some peer is not this member itself.
func (m *Membership) Others() bool {
	for _, p := range m.cfg.Peers {
		if a, err := net.ResolveTCPAddr("tcp", m.withPort(p)); err != nil || a.String() != m.Addr() {
			return true
		}
	}
	return false
}
