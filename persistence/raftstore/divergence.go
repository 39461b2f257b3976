// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"fmt"

	"github.com/hashicorp/raft"
)

// Two logs have diverged when they have the same entries up to an index and different ones after it. Their members must never form one
// cluster: each would skip the other's entries where it has applied its own. The cluster id prevents that; the checks here do where
// the id cannot.

// diverged ends the process before entries that have been applied are truncated: the leader's log has diverged from this one. The data
// folder stays as it is.
func (s *Store) diverged(from uint64) error {
	if s.Replica == nil || from > uint64(s.Applied()) {
		return nil
	}
	err := fmt.Errorf("the leader of the log has another entry %d than this conductor, which has applied %d: the data folder %s belongs to a log that went another way", from, s.Applied(), s.cfg.Dir)
	s.log.Error("ending at once, and nothing is changed: the log's leader is that of another log", "err", err, "do", "move the data folder away and start with an empty one")
	s.cfg.Exit(1)
	go s.Stop(err) // only tests get here
	return err
}

// termAt is the term of an entry of our log; 0 = it is not there any more, or not yet.
func (s *Store) termAt(index uint64) uint64 {
	var l raft.Log
	if index == 0 || s.logs.GetLog(index, &l) != nil {
		return 0
	}
	return l.Term
}

// divergence describes how a member's log differs from that of this leader; "" = no difference is known.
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
	why += ": their logs went different ways, as after a recovery; stop " + st.Name + ", move its data folder away and start it with an empty one"
	if ms.s.logged.due(st.Name + why) {
		ms.s.log.Error("a conductor is refused: its log is another one", "name", st.Name, "id", st.ID, "reason", why)
	}
	ms.turnAway(ctx, st.Name, why)
	return true
}
