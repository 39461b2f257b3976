// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/internal/ctxtime"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/state"
)

// Formats returns the newest format versions (L1) that this binary supports for log entries, records and their values, backups, and the
// peer protocol. Two binaries with equal formats can read each other's data.
func Formats() map[string]int {
	all := state.Formats()
	all["peers"] = portVersion
	return all
}

// formatSwitch is the leader's state for the switch to the new formats (L1).
//
// A member may be put back to an older version after it has answered. It then stops at the entry of the switch, which it cannot read, and
// keeps its log; the others close their connections with it (dropOlder).
type formatSwitch struct {
	admitting chan struct{} // a lock that is held while a member is admitted, and from the last check of the members to the switch
	excused   sync.Map      // its keys are the names of founders that have been admitted or evicted
	ranOlder  sync.Map      // its keys are the names of listed conductors whose last handshake came from an older version
	attempts  rounds

	// The last refusal answers for a second, so that a busy API does not question all members for each request. Only attempts uses these.
	refusal   error
	refusedAt time.Time
}

func (f *formatSwitch) lock() (unlock func()) {
	f.admitting <- struct{}{}
	return func() { <-f.admitting }
}

// switchWait bounds the wait for the switch, also for callers without a deadline.
const switchWait = 10 * time.Second

// useNewFormats returns nil once the log uses the new formats, and switches to them if that is possible. The error wraps
// persistence.ErrOldFormats if conductors hold that up, and names them. Other errors are those of Commit.
func (s *Store) useNewFormats(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, switchWait)
	defer cancel()
	for end := time.Now().Add(leaderWait); !s.NewFormats(); {
		rev, err := s.askForSwitch(ctx)
		switch {
		case s.NewFormats():
		case err == nil:
			if err := s.WaitApplied(ctx, rev); err != nil {
				return state.NotWritten(err)
			}
		case errors.Is(err, persistence.ErrOldFormats), errors.Is(err, persistence.ErrDiskLow), errors.Is(err, persistence.ErrClosed):
			return err
		case time.Now().After(end) || !ctxtime.Sleep(ctx, 20*time.Millisecond): // an election takes a second
			return state.NotWritten(err)
		}
	}
	return nil
}

// askForSwitch asks the leader, local or remote. It returns a revision that has the new formats.
func (s *Store) askForSwitch(ctx context.Context) (node.Rev, error) {
	if s.port == nil || s.leading() {
		return s.switchHere(ctx)
	}
	l := s.toLeader(ctx, 0)
	if l == nil {
		return 0, errNotLeader
	}
	if _, older := s.port.older.Load(l.conn); older { // it would never answer
		return 0, heldUp([]Holdup{{datadir.MemberName(raft.ServerID(l.to)), runsOlder}})
	}
	b, err := l.ask(ctx, callSwitch, nil)
	if err != nil {
		return 0, err
	}
	return decodeOutcome(b)
}

// switchHere is the leader's side. Concurrent callers share one attempt.
func (s *Store) switchHere(ctx context.Context) (node.Rev, error) {
	return s.formats.attempts.join(ctx)
}

func (s *Store) attemptSwitch() (node.Rev, error) {
	f := &s.formats
	if f.refusal != nil && time.Since(f.refusedAt) < s.cfg.second {
		return 0, f.refusal
	}
	err := s.trySwitch()
	if errors.Is(err, persistence.ErrOldFormats) {
		f.refusal, f.refusedAt = err, time.Now()
	}
	if r, ok := s.Get(state.FormatsKey); ok {
		return r.Rev, nil
	}
	return 0, err
}

// trySwitch asks all conductors, and commits the switch unless one of them holds it up.
func (s *Store) trySwitch() error {
	if _, err := s.readRound(); err != nil || s.NewFormats() { // what earlier leaders left in the log is applied now
		return err
	}
	asked := s.concerned()
	if holdups := s.holdups(s.life, asked); len(holdups) > 0 {
		return heldUp(holdups)
	}
	defer s.formats.lock()()
	if !s.leading() || slices.ContainsFunc(s.concerned(), func(name string) bool { return !slices.Contains(asked, name) }) {
		return fmt.Errorf("%w: the members of the log are changing", persistence.ErrNoQuorum)
	}
	if s.low.Load() {
		return persistence.ErrDiskLow
	}
	e, err := s.Prepare(state.SwitchFormats())
	if err != nil {
		return err
	}
	if err := e.Stamp(s.cfg.Clock()); err != nil {
		return err
	}
	f := s.raft.Apply(e.Encode(), 0) // not through the committer, which would pass it on to a later leader that has checked nothing
	if err := f.Error(); err != nil {
		return err
	}
	if out, _ := f.Response().(state.Outcome); out.Err != nil {
		return out.Err
	}
	s.log.Info("the log uses the formats with large values from now on: older versions can no longer join or open the data", "conductors", asked)
	return nil
}

// concerned returns the sorted names of the conductors that must know the new formats: the members of the log, those that gossip shows, and
// the founders that have not been admitted yet.
func (s *Store) concerned() []string {
	names := namesIn(s.raft.GetConfiguration().Configuration().Servers)
	if s.port != nil {
		for _, name := range s.cfg.Net.Live() {
			names[name] = true
		}
		for _, name := range s.cfg.Net.Founders {
			if _, excused := s.formats.excused.Load(name); !excused {
				names[name] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// excuseFounder stops expecting a founder, and reports whether it was expected.
func (s *Store) excuseFounder(name string) bool {
	if !slices.Contains(s.cfg.Net.Founders, name) {
		return false
	}
	_, already := s.formats.excused.LoadOrStore(name, nil)
	return !already
}

// Holdup is a conductor that holds up the switch to the new formats.
type Holdup struct {
	Name   string
	Reason string // completes a sentence that begins with the name
}

func (h Holdup) String() string { return h.Name + " " + h.Reason }

const (
	runsOlder    = "runs an older version (upgrade it)"
	keepsFormats = "has keep_old_formats set"
	isSilent     = "does not answer (start it, or evict it)"
)

// Consent is a part of a conductor's record in the log. It lets the formats be switched while that conductor is down. Older versions write
// the record without it whenever they start.
type Consent struct {
	Protocol int `json:",omitempty"` // the newest version that it speaks; 0 = it does not consent
}

// ConsentOf returns what a conductor with these settings records.
func ConsentOf(b state.Bounds) Consent {
	if b.KeepOldFormats {
		return Consent{}
	}
	return Consent{portVersion}
}

func conductorKey(name string) persistence.Key {
	return persistence.Key{Kind: persistence.KindConductor, ID: name}
}

// consented reports whether a conductor's last run allowed the switch. An older version shakes hands before it rewrites the record.
func (s *Store) consented(name string) bool {
	if _, older := s.formats.ranOlder.Load(name); older {
		return false
	}
	var c Consent
	r, _ := s.Get(conductorKey(name))
	b, _ := r.Value.([]byte)
	return json.Unmarshal(b, &c) == nil && c.Protocol >= portVersionLarge
}

// holdups asks conductors whether they know the new formats.
func (s *Store) holdups(ctx context.Context, names []string) (out []Holdup) {
	at, _ := s.Members.statuses(ctx, names)
	for _, name := range names {
		var status *MemberStatus
		if st, answers := at[name]; answers {
			status = &st
		}
		out = s.appendHoldup(out, name, status)
	}
	return out
}

// appendHoldup adds a conductor if its status, which is nil without an answer, holds up the switch.
func (s *Store) appendHoldup(all []Holdup, name string, st *MemberStatus) []Holdup {
	switch {
	case st == nil && s.consented(name):
	case st == nil:
		return append(all, Holdup{name, isSilent})
	case st.Protocol < portVersionLarge:
		return append(all, Holdup{name, runsOlder})
	case st.KeepsFormats:
		return append(all, Holdup{name, keepsFormats})
	}
	return all
}

// FormatStatus says how far a cluster has come with the new formats.
type FormatStatus struct {
	New     bool     // the log uses them
	Inline  int      // records whose large parts have yet to be moved; only a leader of this version knows all of them
	Holdups []Holdup // before the switch
}

// FormatStatus judges by the result of Members.List and by gossip.
func (s *Store) FormatStatus(members []Member) FormatStatus {
	f, at := FormatStatus{New: s.NewFormats()}, map[string]*MemberStatus{}
	for _, m := range members {
		if at[m.Name] = m.Status; m.Status != nil {
			f.Inline = max(f.Inline, m.Status.Inline)
		}
	}
	if !f.New {
		for _, name := range s.concerned() {
			f.Holdups = s.appendHoldup(f.Holdups, name, at[name])
		}
	}
	return f
}

func heldUp(holdups []Holdup) error {
	texts := make([]string, len(holdups))
	for i, h := range holdups {
		texts[i] = h.String()
	}
	return fmt.Errorf("%w: %s", persistence.ErrOldFormats, strings.Join(texts, ", "))
}

// noteOlder remembers a connection whose peer does not know the new formats, and that peer's name.
func (p *port) noteOlder(c net.Conn, theirs hello) {
	if theirs.knows() >= portVersionLarge {
		p.s.formats.ranOlder.Delete(theirs.Name)
		return
	}
	p.older.Store(c, nil)
	if _, listed := p.s.Get(conductorKey(theirs.Name)); listed {
		p.s.formats.ranOlder.Store(theirs.Name, nil)
	}
}

// dropOlder closes those connections once the log uses the new formats. Such a peer applies nothing any more, so it must not vote or lead.
func (p *port) dropOlder() {
	for c := range p.older.Range {
		if !p.s.NewFormats() {
			return
		}
		p.older.Delete(c)
		_ = c.(net.Conn).Close()
	}
}
