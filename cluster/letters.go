// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"encoding/json"
	"maps"
)

// Letters (overflow metadata, see words.go) travel in memberlist's full state exchanges: on a join, every ten seconds with a random
// member, and when a member contacts another to fetch a missing letter.

// LocalState is the letters that this member knows.
func (d *delegate) LocalState(bool) []byte {
	m := (*Membership)(d)
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.letters) == 0 {
		return nil
	}
	all := make([]json.RawMessage, 0, len(m.letters))
	for _, letter := range m.letters {
		all = append(all, letter)
	}
	b, _ := json.Marshal(all) // cannot fail: the values were parsed as JSON
	return b
}

// MergeRemoteState stores the letters that some member's metadata refers to.
func (d *delegate) MergeRemoteState(b []byte, _ bool) {
	m := (*Membership)(d)
	var all []json.RawMessage
	if json.Unmarshal(b, &all) != nil {
		return // a version with another format
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	news := false
	for _, letter := range all {
		name := nameOf(letter)
		if _, has := m.letters[name]; !has && m.named(name) {
			m.letters[name], news = letter, true
		}
	}
	if news {
		m.publish()
	}
}

// named reports whether any member's metadata refers to a letter. The caller holds mu.
func (m *Membership) named(letter string) bool {
	for _, x := range m.seen {
		if x.Letter == letter {
			return true
		}
	}
	return letter == m.letter
}

// tidy drops unreferenced letters and requests missing ones. The caller holds mu.
func (m *Membership) tidy() {
	maps.DeleteFunc(m.letters, func(name string, _ json.RawMessage) bool { return !m.named(name) })
	if len(m.unread()) > 0 {
		select {
		case m.ask <- struct{}{}:
		default:
		}
	}
}

// unread returns the addresses of members whose letters are missing. The caller holds mu.
func (m *Membership) unread() (out []string) {
	for _, x := range m.seen {
		if _, has := m.letters[x.Letter]; x.Letter != "" && !has {
			out = append(out, x.Gossip)
		}
	}
	return out
}

// read calls the members whose letters are missing.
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
