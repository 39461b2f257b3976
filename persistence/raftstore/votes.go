// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/datadir"
)

// The leader asks the members for their status at every third tick of care, and at every thirtieth while nothing happens.
const (
	careEvery = 100 * time.Millisecond
	tendTicks = 3
	calmTicks = 30
)

// care is the leader's membership loop.
func (ms *Members) care(ctx context.Context) {
	away, refused := map[raft.ServerID]time.Time{}, map[string]string{}
	var calm bool                // the last round found nothing to do or to wait for
	var names []string           // the living members at that time
	var activity <-chan struct{} // is closed by the first activity since then
	for i := 0; ctxtime.Sleep(ctx, ctxtime.ToBeat(careEvery)); i++ {
		ms.s.follow()
		ms.s.port.dropOlder()
		ms.history.note(ms.s.Applied(), time.Now())
		_ = ms.s.LeaderContact() // notes that we lead
		if !ms.s.leading() {
			clear(away)
			clear(ms.laggards)
			ms.heir.Store(nil)
			continue
		}
		if i%tendTicks != 0 || ms.handing.Load() {
			continue
		}
		live := slices.Sorted(slices.Values(ms.s.cfg.Net.Live()))
		if !calm || i%calmTicks == 0 || isClosed(activity) || !slices.Equal(live, names) {
			names, activity = live, ms.s.activity.Next()
			calm = ms.tend(ctx, live, away, refused)
		}
	}
}

// lagOK is how many entries a member may be behind and still be promoted to voter.
const lagOK = 1024

// votersFor returns the number of voters for a cluster size (L5).
func votersFor(members int) int {
	switch {
	case members >= 5:
		return 5
	case members >= 3:
		return 3
	default:
		return 1
	}
}

// tend makes at most one change: it adds a member, promotes one, or demotes a dead voter. It reports whether the living conductors are
// exactly the members, and all have the whole log and the right votes.
func (ms *Members) tend(ctx context.Context, names []string, away map[raft.ServerID]time.Time, refused map[string]string) (calm bool) {
	servers := ms.s.raft.GetConfiguration().Configuration().Servers
	known := map[string]raft.ServerID{}
	live := map[raft.ServerID]bool{}
	settled := ms.settled()
	at, problems := ms.statuses(ctx, names)
	for name, err := range problems {
		if told := (*Refused)(nil); !errors.As(err, &told) && ms.s.logged.due(name+withoutPorts(err.Error())) { // a refusal is logged on receipt
			ms.s.log.Warn("a member of the gossip cannot be taken into the log", "name", name, "reason", err)
		}
	}
	for _, m := range servers {
		known[string(m.ID)] = m.ID
	}
	for name, st := range at {
		if _, ok := known[st.ID]; ms.refuseDiverged(ctx, st) || !ok && (ms.differs(ctx, st, refused) || ms.s.Keys.keyless(ctx, st, refused)) {
			delete(at, name)
			continue
		}
		delete(refused, name)
		live[raft.ServerID(st.ID)] = !st.Trouble.Disables() || st.ID == string(ms.s.id) // raft shuts down if its leader loses its vote
	}
	ms.heir.Store(ms.chooseHeir(servers, at))
	ms.reportBehind(servers, at, settled)
	maps.DeleteFunc(away, func(id raft.ServerID, _ time.Time) bool { return known[string(id)] == "" }) // evicted meanwhile
	for _, st := range at {
		if _, ok := known[st.ID]; !ok && st.Trouble.Kind != persistence.DiskHung { // its log could not be compared with ours
			ms.admit(st)
			return false
		}
	}
	grace := ms.s.cfg.Net.grace()
	voters, gone := 0, raft.ServerID("")
	var spare []MemberStatus
	for _, m := range servers {
		name := datadir.MemberName(m.ID)
		if live[m.ID] {
			delete(away, m.ID)
		} else if away[m.ID].IsZero() {
			away[m.ID] = time.Now()
		}
		st, answers := at[name]
		replaced := answers && st.ID != string(m.ID) // its folder was lost
		switch {
		case m.Suffrage == raft.Voter:
			voters++
			if replaced || !away[m.ID].IsZero() && time.Since(away[m.ID]) > grace {
				gone = m.ID
			}
		case replaced:
			ms.s.log.Info("a conductor has come back with an empty folder: its former self leaves the log", "id", m.ID)
			ms.membership(ms.s.raft.RemoveServer(m.ID, 0, 5*time.Second))
			return false
		case live[m.ID] && answers && ms.hasCaughtUp(st, settled) && st.Applied > 0:
			spare = append(spare, st)
		}
	}
	slices.SortFunc(spare, func(a, b MemberStatus) int { return strings.Compare(a.Name, b.Name) })
	want := votersFor(len(namesIn(servers)))
	switch {
	case gone != "" && voters > want: // the newcomer votes already
	case gone != "" && voters == want && len(spare) > 0:
		ms.vote(spare[0])
		return false
	case voters < want && len(spare) >= want-voters: // all at once: an even number of voters survives no more than one less
		for _, st := range spare[:want-voters] {
			ms.vote(st)
		}
		return false
	}
	if gone == "" && voters > want && len(away) == 0 { // fewer conductors are left (L5)
		others := slices.DeleteFunc(slices.Clone(servers), func(m raft.Server) bool { return m.Suffrage != raft.Voter || m.ID == ms.s.id })
		behind := slices.IndexFunc(others, func(m raft.Server) bool { return at[datadir.MemberName(m.ID)].Applied < settled })
		m := others[max(behind, 0)]
		ms.s.log.Info("a conductor votes no more: fewer conductors are left", "name", datadir.MemberName(m.ID))
		ms.membership(ms.s.raft.DemoteVoter(m.ID, 0, 5*time.Second))
		return false
	}
	if gone != "" && voters > want {
		ms.s.log.Info("a voter is gone, another one has taken its place", "id", gone)
		if st, answers := at[datadir.MemberName(gone)]; answers && st.ID != string(gone) {
			ms.membership(ms.s.raft.RemoveServer(gone, 0, 5*time.Second))
		} else {
			ms.membership(ms.s.raft.DemoteVoter(gone, 0, 5*time.Second))
		}
	}
	last := node.Rev(ms.s.raft.LastIndex())
	lags := slices.ContainsFunc(slices.Collect(maps.Values(at)), func(st MemberStatus) bool { return st.Last < last || st.Applied < ms.s.Applied() })
	return voters == want && len(away) == 0 && len(at) == len(names) && !lags
}

// admit adds a member without a vote, unless the cluster version has risen past it since it answered. Its next handshake
// then gives it the reason.
func (ms *Members) admit(st MemberStatus) {
	defer ms.s.Versions.lock()()
	if st.Protocol < clusterversion.Newest && ms.s.openTerm() != nil { // a new leader may not have applied the rise yet
		return
	}
	if st.Protocol < ms.s.ClusterVersion() {
		return
	}
	ms.s.log.Info("a conductor joins the log", "name", st.Name, "id", st.ID)
	added := ms.s.raft.AddNonvoter(raft.ServerID(st.ID), raft.ServerAddress(st.ID), 0, 5*time.Second)
	if ms.membership(added); added.Error() == nil {
		ms.s.Versions.excuseFounder(st.Name)
	}
}

// differs refuses a newcomer whose settings are not ours, and tells both sides why.
func (ms *Members) differs(ctx context.Context, st MemberStatus, refused map[string]string) bool {
	if ms.s.cfg.Net.Differ == nil || st.Settings == nil {
		return false
	}
	told, tell := ms.s.cfg.Net.Differ(st.Settings)
	if told == "" {
		return false
	}
	if refused[st.Name] != tell {
		refused[st.Name] = tell
		ms.s.log.Warn("a conductor is refused: its settings differ", "name", st.Name, "reason", tell)
	}
	ms.turnAway(ctx, st.Name, told)
	return true
}

// turnAway tells a new member why it is refused.
func (ms *Members) turnAway(ctx context.Context, name, told string) {
	l, err := ms.s.port.open(name, time.Second)
	if err != nil {
		return
	}
	ask, cancel := context.WithTimeout(ctx, time.Second)
	_, _ = l.ask(ask, callRefuse, []byte(told)) // retried while the member is alive
	cancel()
	l.end()
}

func (ms *Members) vote(st MemberStatus) {
	ms.s.log.Info("a conductor votes from now on", "name", st.Name)
	ms.membership(ms.s.raft.AddVoter(raft.ServerID(st.ID), raft.ServerAddress(st.ID), 0, 5*time.Second))
}
