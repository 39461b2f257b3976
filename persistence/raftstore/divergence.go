// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence/datadir"
)

// Two logs have diverged when they have the same entries up to an index and different ones after it. Their members must never form one
// cluster: each would skip the other's entries where it has applied its own. The cluster id prevents that; the checks here do where
// the id cannot. Only committed entries are applied, so a log that lacks one has come from an older data folder (L6).

// diverged ends the process before entries that have been applied are truncated: the leader's log has diverged from this one. The data
// folder stays as it is.
func (s *Store) diverged(from uint64) error {
	if s.Replica == nil || from > uint64(s.Applied()) {
		return nil
	}
	err := fmt.Errorf("the leader of the log has another entry %d than this conductor, which has applied %d: the data folder %s belongs to a log that went another way", from, s.Applied(), s.cfg.Dir)
	s.log.Error("ending at once, and nothing is changed: the log's leader is that of another log", "err", err, "do", keepFolder(s.cfg.Name))
	s.reportToLeader()
	s.cfg.Exit(1)
	go s.Stop(err) // only tests get here
	return err
}

// keepFolder is the next step for a member that has applied entries which the log lacks.
func keepFolder(name string) string {
	return "stop " + name + " and keep its data folder, which may be the only current one: see \"A peer is ahead\" in docs/guides/BACKUP.md"
}

// reportToLeader sends the position of this member, which is about to end and cannot be asked for it afterwards.
func (s *Store) reportToLeader() {
	if s.port == nil {
		return
	}
	_, leader := s.raft.LeaderWithID()
	st := MemberStatus{Name: s.cfg.Name, ID: string(s.id), Applied: s.Applied(), Term: s.termAt(uint64(s.Applied()))}
	body, _ := json.Marshal(st) // of plain fields
	if _, err := s.call(s.life, string(leader), callDiverged, body); err != nil {
		s.log.Debug("the leader has not taken the report of the divergence", "err", err)
	}
}

// termAt is the term of an entry of our log; 0 = it is not there any more, or not yet.
func (s *Store) termAt(index uint64) uint64 {
	var l raft.Log
	if index == 0 || s.logs.GetLog(index, &l) != nil {
		return 0
	}
	return l.Term
}

// divergence describes how a member's log differs from that of this member; "" = no difference is known.
func (ms *Members) divergence(st MemberStatus) string {
	at := uint64(st.Applied)
	ours, last := ms.s.termAt(at), ms.s.raft.LastIndex()
	switch {
	case st.Term == 0 || at == 0:
		return ""
	case at > last:
		return fmt.Sprintf("%s has applied entry %d, the log of %s ends at %d", st.Name, at, ms.s.cfg.Name, last)
	case ours != 0 && ours != st.Term:
		return fmt.Sprintf("%s has applied an entry %d of term %d, that of %s is of term %d", st.Name, at, st.Term, ms.s.cfg.Name, ours)
	}
	return ""
}

// refuseDiverged refuses a member whose log has diverged from ours, and tells both sides.
func (ms *Members) refuseDiverged(ctx context.Context, st MemberStatus) bool {
	why := ms.divergence(st)
	if why == "" || ms.s.verifyLeader(ms.s.raft.CurrentTerm()) != nil { // else it is our log that is behind
		return false
	}
	ms.noteAhead(st, why)
	why += ": their logs went different ways; " + keepFolder(st.Name)
	if ms.s.logged.due(st.Name + why) {
		ms.s.log.Error("a conductor is refused: its log is another one", "name", st.Name, "id", st.ID, "reason", why)
	}
	ms.turnAway(ctx, st.Name, why)
	ms.leaveTerm(st.Term)
	return true
}

// leaveTerm begins a new term if another history has used the present one. Raft takes entries of equal index and term for equal, so the
// member would append this log's entries to its own as soon as this log has grown past it.
func (ms *Members) leaveTerm(used uint64) {
	if ms.s.raft.CurrentTerm() == used {
		ms.s.electNow()
	}
}

// isAhead reports whether a member has applied entries that this leader lacks. A snapshot would erase them.
func (ms *Members) isAhead(id raft.ServerID) bool {
	ctx, cancel := context.WithTimeout(ms.s.life, rpcTime)
	defer cancel()
	st, err := ms.statusOf(ctx, datadir.MemberName(id))
	return err == nil && ms.refuseDiverged(ctx, st)
}

// Agreeing asks the other live members for their positions, and returns the names of those whose applied entries are in this log. The
// leader refuses the rest. A follower cannot judge them, because it may be the one that has gone another way.
func (ms *Members) Agreeing(ctx context.Context) (names []string) {
	at, _ := ms.statuses(ctx, ms.others())
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	if _, err := ms.s.ReadIndex(ctx); err != nil { // after it, this member has all that was committed when they answered
		return nil
	}
	for name, st := range at {
		if ms.divergence(st) == "" {
			names = append(names, name)
		} else {
			ms.refuseDiverged(ctx, st)
		}
	}
	return names
}

// mostAhead bounds the findings that wait in Ahead. The first one already raises doubt.
const mostAhead = 16

// Ahead delivers a clause for each member that has applied entries which this log lacks, once in the life of the store.
func (ms *Members) Ahead() <-chan string { return ms.ahead }

func (ms *Members) noteAhead(st MemberStatus, why string) {
	if _, known := ms.foundAhead.LoadOrStore(st.ID, nil); known {
		return
	}
	select {
	case ms.ahead <- why + "; " + keepFolder(st.Name):
	default:
	}
}
