// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"maps"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
)

// behindAfter is how long a member may lack an entry that another one has applied before it counts as behind. A number of entries would
// not do: a few hundred large ones take minutes on a slow link, and thousands of small ones take no time.
const behindAfter = 2 * time.Second

// history remembers what this member had applied in the last moments.
type history struct {
	mu      sync.Mutex // guards the fields below
	recent  []appliedAt
	settled node.Rev
}

type appliedAt struct {
	rev node.Rev
	at  time.Time
}

func (h *history) note(rev node.Rev, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for len(h.recent) > 0 && now.Sub(h.recent[0].at) >= behindAfter {
		h.settled, h.recent = h.recent[0].rev, h.recent[1:]
	}
	if rev > h.settled {
		h.recent = append(h.recent, appliedAt{rev, now})
	}
}

// settled is the newest revision that this member applied at least behindAfter ago, or before it started.
func (ms *Members) settled() node.Rev {
	ms.history.mu.Lock()
	defer ms.history.mu.Unlock()
	return max(ms.history.settled, ms.s.known)
}

// hasCaughtUp reports whether the leader may give a member a vote, which makes commits wait for that member.
func (ms *Members) hasCaughtUp(st MemberStatus, settled node.Rev) bool {
	return !st.Trouble.Disables() && st.Applied >= settled && ms.s.raft.LastIndex() <= uint64(st.Last)+lagOK
}

// markBehind finds the members that are behind, by what all that answer report. One that is being sent a snapshot is behind even
// if it does not answer, because the snapshot may fill its link.
func markBehind(members []Member) {
	var settled node.Rev
	sending := map[string]Transfer{}
	for _, m := range members {
		if m.Status == nil || m.Lost {
			continue
		}
		if m.Status.Settled != nil {
			settled = max(settled, *m.Status.Settled)
		}
		if m.Leader {
			maps.Copy(sending, m.Status.Sending)
		}
	}
	for i, m := range members {
		transfer, sent := sending[m.id]
		lags := m.Status != nil && !m.Lost && m.Status.Applied < settled
		silentlyFed := m.Status == nil && sent
		if lags || silentlyFed {
			members[i].Behind, members[i].Snapshot = true, transfer
		}
	}
}

// laggard is a member that the leader has seen behind.
type laggard struct {
	since   time.Time
	applied node.Rev
	logged  bool
}

// progressTime is how long a member that is behind may apply nothing and still count as catching up.
const progressTime = time.Minute

// feeding reports whether this member, as the leader, has lately seen one that is behind make progress.
func (ms *Members) feeding() bool {
	at := ms.fed.Load()
	return at != nil && time.Since(*at) < progressTime
}

// reportBehind logs once that a member stays behind, and once that it has caught up. A member that is back within moments is not logged.
func (ms *Members) reportBehind(servers []raft.Server, at map[string]MemberStatus, settled node.Rev) {
	still, transfers := map[raft.ServerID]laggard{}, ms.s.network.transfers()
	for _, m := range servers {
		name := datadir.MemberName(m.ID)
		st, answers := at[name]
		l, was := ms.laggards[m.ID]
		t, sending := transfers[string(m.ID)]
		if was && (sending || answers && st.Applied > l.applied) {
			ms.fed.Store(new(time.Now()))
		}
		switch {
		case !answers || st.ID != string(m.ID):
			if was { // a busy link delays answers
				still[m.ID] = l
			}
		case st.Trouble.Kind == persistence.DiskHung: // it is away, and must not keep the log from being cut
		case st.Applied >= settled:
			if l.logged {
				ms.s.log.Info("a conductor has caught up with the log", "name", name, "took", time.Since(l.since).Round(time.Second))
			}
		case !was:
			still[m.ID] = laggard{since: time.Now(), applied: st.Applied}
		default:
			if !l.logged && time.Since(l.since) >= behindAfter {
				l.logged = true
				args := []any{"name", name, "voter", m.Suffrage == raft.Voter, "applied", st.Applied, "lacks", ms.s.Applied() - st.Applied}
				if sending {
					args = append(args, "snapshot_bytes", t.Size, "snapshot_sent_bytes", t.Sent)
				}
				ms.s.log.Warn(`a conductor is behind the log and cannot stand in for another one; "ferrite cluster members" shows its progress`, args...)
			}
			l.applied = st.Applied
			still[m.ID] = l
		}
	}
	if ms.laggards = still; len(still) == 0 {
		ms.fed.Store(nil)
	}
}
