// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/datadir"
)

// Members manages raft membership: the members, their progress, their votes and incompatible peers.
type Members struct {
	s *Store

	clusterID    clusterID
	incompatible incompatiblePeers
	handing      atomic.Bool // the only vote is being given away
	refused      chan string // capacity 1: why the leader refuses this member
	ahead        chan string // see Ahead
	foundAhead   sync.Map    // its keys are the ids of the members that ahead has named
	history      history
	laggards     map[raft.ServerID]laggard   // belongs to care
	waiting      *waitingReport              // what this member tells those that it asks, while its port does not answer; nil = it answers
	waiters      sync.Map                    // the last waitingReport of each member, by name
	heir         atomic.Pointer[raft.Server] // the voter that should lead next, because another one should not; nil = raft may choose
	fed          atomic.Pointer[time.Time]   // when a laggard last made progress; nil = there is none
}

// MemberStatus is a member's report on its log.
type MemberStatus struct {
	Name    string
	ID      string
	Version string
	Applied node.Rev
	Last    node.Rev // newest entry in its log
	Term    uint64   `json:",omitempty"` // of the entry at Applied; 0 = not known

	Settled *node.Rev           `json:",omitempty"` // a member that has applied less is behind; nil = the log is standalone
	Sending map[string]Transfer `json:",omitempty"` // the snapshots that it sends, by member id

	Protocol     clusterversion.Version `json:",omitempty"` // the newest cluster version that it knows
	KeepsFormats bool                   `json:",omitempty"` // its settings keep the cluster version from rising
	Inline       int                    `json:",omitempty"` // the records that it knows to have large parts inline

	Trouble persistence.Trouble `json:",omitzero"` // what is wrong with its disk or data

	Integrity Integrity

	Settings []byte `json:",omitempty"` // must be equal on all members

	Keys   []string `json:",omitempty"` // fingerprints of its cluster keys, the current one first
	Pinned string   `json:",omitempty"` // of the new key of a rotation, once its folder holds it
	Flying int64    `json:",omitempty"` // its in-flight transactions sealed with a former key
	Turn   Rotation // how far it has rotated the key

	Certificate Expiry `json:"-"`          // of the certificate that it presented, regardless of its files
	Leaf        uint32 `json:",omitempty"` // checksum of the certificate that it presents now; 0 = it has none, or does not say

	Warnings []string `json:",omitempty"` // see Net.Warnings

	Clock time.Time     `json:",omitzero"` // for warnings only (S11)
	Ahead time.Duration `json:"-"`         // how far Clock is at least ahead of the asker's; negative = behind
}

// Member is one of the log's members.
type Member struct {
	Name    string
	Voter   bool
	Leader  bool
	Lost    bool                // another data folder answers under its name, so its vote cannot be cast
	Status  *MemberStatus       // nil = it does not answer
	Problem string              // why not
	Told    persistence.Trouble // the trouble that a member that does not answer has lately reported

	Behind   bool     // it lacks entries that another member applied more than two seconds ago
	Snapshot Transfer // what the leader is sending to a member that is behind; zero = no snapshot

	id string // in the log
}

// status is this member's report. It does not wait for a disk that is known to hang.
func (ms *Members) status() MemberStatus {
	m := MemberStatus{Name: ms.s.cfg.Name, ID: string(ms.s.id), Applied: ms.s.Applied(), Last: node.Rev(ms.s.raft.LastIndex())}
	if ms.s.cfg.Net != nil {
		m.Version, m.Settings = ms.s.cfg.Net.Version, ms.s.cfg.Net.Settings
		m.Settled, m.Sending = new(ms.settled()), ms.s.network.transfers()
		m.Leaf, m.Warnings = ms.s.cfg.Net.leaf(), ms.s.cfg.Net.warnings()
	}
	m.Protocol, m.KeepsFormats, m.Inline = ms.s.cfg.protocol, ms.s.cfg.KeepOldFormats, ms.s.CountInline()
	m.Clock, m.Integrity = time.Now(), ms.s.repairs.integrity()
	m.Term, _ = unlessHung(context.Background(), ms.s, func() uint64 { return ms.s.termAt(uint64(m.Applied)) })
	m.Trouble = ms.s.Trouble()
	if ms.s.hung() { // a rotation writes files while it holds its lock
		m.Keys = ms.s.Codec.Ring.Fingerprints()
		m.Flying = ms.s.Keys.flights.old()
		return m
	}
	m.Turn = ms.s.Keys.Rotation()
	m.Keys = m.Turn.Keys
	m.Flying = ms.s.Keys.flights.old() // after the keys: a status that names the new key must count the writes of the old one
	ms.s.Keys.turn.mu.Lock()
	m.Pinned = ms.s.Keys.turn.pinned
	ms.s.Keys.turn.mu.Unlock()
	return m
}

// statusOf asks a member.
func (ms *Members) statusOf(ctx context.Context, name string) (MemberStatus, error) {
	var st MemberStatus
	if name == ms.s.cfg.Name {
		own := make(chan MemberStatus, 1)
		go func() { own <- ms.status() }() // the disk may have just begun to hang
		select {
		case st = <-own:
		case <-ctx.Done():
			return st, ctx.Err()
		}
		if ms.s.cfg.Net != nil && ms.s.cfg.Net.TLS != nil {
			st.Certificate = ExpiryOf(ms.s.cfg.Net.TLS())
		}
		return st, nil
	}
	st, current, err := ms.askStatus(ctx, name)
	if err == nil && !current {
		st, _, err = ms.askStatus(ctx, name)
	}
	return st, err
}

// askStatus asks another member. current is false if that has changed its certificate since the handshake.
func (ms *Members) askStatus(ctx context.Context, name string) (st MemberStatus, current bool, err error) {
	asked := time.Now()
	b, l, err := ms.s.port.askKept(ctx, name, callStatus, ms.waiting.encode())
	if err != nil {
		return st, false, err
	}
	st.Certificate = expiryOn(l.conn)
	err = json.Unmarshal(b, &st)
	st.Ahead = ahead(st.Clock, asked, time.Now())
	ms.s.Versions.noteKnown(name, ms.s.port.knownBy(l.conn))
	current = st.Leaf == 0 || st.Leaf == leafOn(l.conn)
	if !current || !ms.has(raft.ServerID(st.ID)) { // only a handshake shows that a newcomer has joined another cluster meanwhile
		ms.s.port.discard(l)
	}
	return st, current, err
}

// ahead is how far a peer's clock lies outside of the round trip that read it, so a slow answer is no skew.
func ahead(clock, asked, answered time.Time) time.Duration {
	if clock.IsZero() {
		return 0
	}
	return max(clock.Sub(answered), 0) + min(clock.Sub(asked), 0)
}

// atOnce is how many members are queried concurrently, so that a few unresponsive ones do not delay the rest.
const atOnce = 16

// statuses queries the members' progress. Each gets one second.
func (ms *Members) statuses(ctx context.Context, names []string) (map[string]MemberStatus, map[string]error) {
	var mu sync.Mutex // guards the maps
	at, problems := map[string]MemberStatus{}, map[string]error{}
	var asking sync.WaitGroup
	turn := make(chan struct{}, atOnce)
	for _, name := range names {
		turn <- struct{}{}
		asking.Go(func() {
			defer func() { <-turn }()
			ask, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			st, err := ms.statusOf(ask, name)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				problems[name] = err
			} else {
				at[name] = st
			}
		})
	}
	asking.Wait()
	return at, problems
}

// List returns the log's members and queries the progress of each.
func (ms *Members) List(ctx context.Context) []Member {
	leader, _, _ := ms.s.Role()
	servers := ms.s.raft.GetConfiguration().Configuration().Servers
	var names []string
	for _, m := range servers {
		names = append(names, datadir.MemberName(m.ID))
	}
	at, problems := ms.statuses(ctx, slices.Compact(slices.Sorted(slices.Values(names))))
	var out []Member
	for _, m := range servers {
		x := Member{Name: datadir.MemberName(m.ID), Voter: m.Suffrage == raft.Voter, id: string(m.ID)}
		x.Leader = x.Name == leader
		if st, ok := at[x.Name]; ok {
			x.Status, x.Lost = &st, st.ID != string(m.ID)
		} else if err := problems[x.Name]; err != nil {
			x.Problem, x.Told = err.Error(), ms.toldBy(x.Name)
		}
		out = append(out, x)
	}
	markBehind(out)
	return out
}

// namesIn are the distinct names among the members.
func namesIn(servers []raft.Server) map[string]bool {
	out := map[string]bool{}
	for _, m := range servers {
		out[datadir.MemberName(m.ID)] = true
	}
	return out
}

func (ms *Members) membership(f raft.IndexFuture) {
	if err := f.Error(); err != nil {
		ms.s.log.Warn("the members of the log could not be changed, it is tried again", "err", err)
	}
}
