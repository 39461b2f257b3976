// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"encoding/json"
	"maps"
)

// The overflows of metadata travel in memberlist's full state exchanges: on a join, every ten seconds with a random
// member, and when a member contacts another to fetch a missing overflow.

// LocalState is the overflows that this member knows.
func (d *delegate) LocalState(bool) []byte {
	m := (*Membership)(d)
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.overflows) == 0 {
		return nil
	}
	all := make([]json.RawMessage, 0, len(m.overflows))
	for _, overflow := range m.overflows {
		all = append(all, overflow)
	}
	b, _ := json.Marshal(all) // cannot fail: the values were parsed as JSON
	return b
}

// MergeRemoteState stores the overflows that some member's metadata refers to.
func (d *delegate) MergeRemoteState(b []byte, _ bool) {
	m := (*Membership)(d)
	var all []json.RawMessage
	if json.Unmarshal(b, &all) != nil {
		return // a version with another format
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	news := false
	for _, overflow := range all {
		name := nameOf(overflow)
		if _, has := m.overflows[name]; !has && m.named(name) {
			m.overflows[name], news = overflow, true
		}
	}
	if news {
		m.publish()
	}
}

// named reports whether any member's metadata refers to an overflow. The caller holds mu.
func (m *Membership) named(overflow string) bool {
	for _, x := range m.seen {
		if x.Overflow == overflow {
			return true
		}
	}
	return overflow == m.overflow
}

// tidy drops unreferenced overflows and requests missing ones. The caller holds mu.
func (m *Membership) tidy() {
	maps.DeleteFunc(m.overflows, func(name string, _ json.RawMessage) bool { return !m.named(name) })
	if len(m.unread()) > 0 {
		select {
		case m.ask <- struct{}{}:
		default:
		}
	}
}

// unread returns the addresses of members whose overflows are missing. The caller holds mu.
func (m *Membership) unread() (out []string) {
	for _, x := range m.seen {
		if _, has := m.overflows[x.Overflow]; x.Overflow != "" && !has {
			out = append(out, x.Gossip)
		}
	}
	return out
}

// read calls the members whose overflows are missing.
func (m *Membership) read() {
	m.mu.Lock()
	from := m.unread()
	m.mu.Unlock()
	for _, at := range from {
		if _, err := m.list.Join([]string{at}); err != nil {
			m.cfg.Logger.Debug("a member has sent incomplete metadata and is asked again", "address", at, "error", err)
		}
	}
}
