// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"encoding/json"
	"time"
)

// Gossip cannot tell a dead member from one whose gossip port is closed. So a member that gossip misses is asked to
// introduce itself at its log's port, and it stays in the View for as long as it answers there (S20).

const (
	// seekEvery is the pause between two questions to a member that does not answer.
	seekEvery = time.Second
	// seekBriefly is how long a member is asked if it has never answered, and is no configured peer either. Its host
	// may have been taken out of the cluster. All others are asked for returnWithin.
	seekBriefly = 5 * time.Second
)

// Exchange sends an introduction to the log's port of a member, and returns what Membership.Answer says there.
type Exchange func(ctx context.Context, name, address string, introduction []byte) ([]byte, error)

// introduction is both the question and the answer.
type introduction struct {
	Self   Member
	Gossip string            // Self.Gossip, which is not encoded
	Logs   map[string]string // the log addresses of the members in the sender's View, by name
}

// missed is a member that gossip does not report. The Membership's mu guards it.
type missed struct {
	Member      // as it was last known; it may have only Name and Raft
	inView bool // it has answered the last question, or the first one is still open
}

// Answer takes another member's introduction, and returns that of this one; nil = this one has shut down.
func (m *Membership) Answer(question []byte) []byte {
	select {
	case <-m.done:
		return nil
	default:
	}

	var theirs introduction
	if json.Unmarshal(question, &theirs) == nil {
		m.learn(theirs.Logs)
	}
	return m.introduce()
}

func (m *Membership) introduce() []byte {
	v := m.View()
	self, _ := v.Find(m.cfg.Member.Name)
	own := introduction{Self: self, Gossip: self.Gossip, Logs: map[string]string{}}
	for _, x := range v.Members {
		own.Logs[x.Name] = x.Raft
	}
	b, _ := json.Marshal(own) // of plain fields
	return b
}

// learn seeks the members that only another one sees. This is how a member without gossip meets one that has started.
func (m *Membership) learn(logs map[string]string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for name, address := range logs {
		if _, gossips := m.seen[name]; gossips {
			continue
		}

		x := m.missed[name]
		if x == nil {
			m.miss(&missed{Member: Member{Name: name, Raft: address}})
		} else if !x.inView {
			x.Raft = address
		}
	}
}

// miss begins to seek a member. The caller holds mu.
func (m *Membership) miss(x *missed) {
	if m.cfg.Exchange == nil || m.closed || x.Name == m.self.Name {
		return
	}
	m.missed[x.Name] = x
	m.wg.Go(func() { m.seek(x) })
}

// seek asks a member until gossip reports it again, or until it has been silent for too long.
func (m *Membership) seek(x *missed) {
	defer m.abandon(x)
	heard := time.Now()
	limit := seekBriefly
	patience := m.profile.ProbeTimeout // the first question delays the takeover from a dead host

	for {
		last, sought := m.sought(x)
		if !sought {
			return
		}

		answer, ok := m.question(last, patience)
		m.note(x, answer, ok)
		patience = m.profile.tolerated()

		pause := seekEvery
		switch {
		case ok:
			heard = time.Now()
			limit = returnWithin
			pause = m.profile.ProbeInterval
		case time.Since(heard) < limit:
		case limit == seekBriefly && m.isPeer(last.Gossip):
			limit = returnWithin
		default:
			return
		}

		select {
		case <-m.done:
			return
		case <-time.After(pause):
		}
	}
}

// sought returns what is known of a member; false = gossip has reported it since.
func (m *Membership) sought(x *missed) (Member, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return x.Member, m.missed[x.Name] == x
}

// question exchanges introductions with a member; false = it gave none.
func (m *Membership) question(to Member, patience time.Duration) (Member, bool) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()

	var theirs introduction
	b, err := m.cfg.Exchange(ctx, to.Name, to.Raft, m.introduce())
	if err != nil || json.Unmarshal(b, &theirs) != nil || theirs.Self.Name != to.Name {
		return Member{}, false
	}

	m.learn(theirs.Logs)
	theirs.Self.Gossip = theirs.Gossip
	return theirs.Self, true
}

// note brings the result of a question into the View.
func (m *Membership) note(x *missed, answer Member, answered bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := *x
	x.inView = answered
	if answered {
		x.Member = answer
	}

	if *x != before && m.missed[x.Name] == x {
		m.publish()
	}
}

func (m *Membership) abandon(x *missed) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.missed[x.Name] == x {
		delete(m.missed, x.Name)
	}
}

// gossipsAt reports whether gossip itself knows a member at this address.
func (m *Membership) gossipsAt(address string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, x := range m.seen {
		if x.Gossip == address {
			return true
		}
	}
	return false
}

// gossipsAlone reports whether gossip itself knows no other member.
func (m *Membership) gossipsAlone() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.seen) <= 1
}
