// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/datadir"
	"ferrite/persistence/state"
)

// Formats returns the newest format versions (L1) that this binary supports for data folders, log entries, records and their values,
// backups, and the peer protocol. Two binaries with equal formats can read each other's data.
func Formats() map[string]int {
	all := state.Formats()
	all["folder"] = datadir.NewestFormat
	all["peers"] = int(clusterversion.Newest)
	return all
}

// Versions raises the cluster version (L1). Above the floor, only the leader writes it, after it has asked every conductor.
//
// A member may be put back to an older release after it has answered. The others then close their connections with it (dropOlder),
// and it catches up when it is upgraded again.
type Versions struct {
	s *Store

	admitting chan struct{} // a lock that is held while a member is admitted, and from the last check of the members to the rise
	excused   sync.Map      // its keys are the names of founders that have been admitted or evicted
	shookAs   sync.Map      // the version that each listed conductor knew in its last handshake, by name
	marking   sync.Mutex    // is held while the file FORMAT is written

	founded atomic.Bool            // this process has begun the log, and no founder holds the newest version up
	looked  time.Time              // when Watch last looked at the conductors
	marked  clusterversion.Version // that the file FORMAT has followed; marking guards it
}

func newVersions(s *Store) *Versions {
	return &Versions{s: s, admitting: make(chan struct{}, 1)}
}

func (vs *Versions) lock() (unlock func()) {
	vs.admitting <- struct{}{}
	return func() { <-vs.admitting }
}

// ReachFloor raises the log of an earlier release, or a new one, to the lowest version at which this release serves. It asks nobody:
// every release that may take part knows that version, and a conductor that is down must not keep the others from starting.
// It is an ordinary commit, so it works under a leader of the previous release too. Its errors are those of Commit.
func (vs *Versions) ReachFloor(ctx context.Context) error {
	s := vs.s
	cur, _ := s.Get(state.VersionKey) // before the version is read, so that the condition fails if it rises in between
	was := s.ClusterVersion()
	if was >= clusterversion.Floor {
		return nil
	}

	tx := state.SetVersion(cur, clusterversion.Floor)
	tx.Del = []persistence.Key{state.CountdownKey} // the previous release was counting down to the floor
	tx.OnLowDisk = true
	_, err := s.Commit(ctx, tx)
	if err == nil && !vs.founded.Load() {
		s.log.Info("the cluster version is raised to the lowest that this release needs", "from", was, "version", clusterversion.Floor)
	}
	if s.ClusterVersion() >= clusterversion.Floor { // another conductor may have been first
		return nil
	}
	return err
}

// Require returns nil if the cluster may use a feature. Otherwise the error wraps persistence.ErrVersionTooLow.
func (vs *Versions) Require(_ context.Context, f clusterversion.Feature) error {
	now := vs.s.ClusterVersion()
	if now.Has(f) {
		return nil
	}
	text := fmt.Sprintf(`%s needs cluster version %d, and this cluster has version %d: "ferrite cluster members" shows when it rises`,
		f.Name, f.Needs, now)
	return &refusal{text: text, err: persistence.ErrVersionTooLow}
}

// Raise takes the cluster to the newest version now. If conductors hold that up, the error wraps persistence.ErrVersionTooLow and names
// them. Other errors are those of Commit.
func (vs *Versions) Raise(ctx context.Context) error {
	if err := vs.raise(ctx, clusterversion.Newest); err != nil {
		return err
	}
	return vs.markFolder()
}

// riseWait bounds the wait for a rise, also for callers without a deadline.
const riseWait = 10 * time.Second

// raise returns nil once this member has applied a version.
func (vs *Versions) raise(ctx context.Context, to clusterversion.Version) error {
	s := vs.s
	ctx, cancel := context.WithTimeout(ctx, riseWait)
	defer cancel()
	for end := time.Now().Add(leaderWait); s.ClusterVersion() < to; {
		rev, err := vs.askLeader(ctx, to)
		switch {
		case s.ClusterVersion() >= to:
		case err == nil:
			if err := s.WaitApplied(ctx, rev); err != nil {
				return state.NotWritten(err)
			}
		case errors.Is(err, persistence.ErrVersionTooLow), errors.Is(err, persistence.ErrDiskLow), errors.Is(err, persistence.ErrClosed):
			return err
		case time.Now().After(end) || !ctxtime.Sleep(ctx, 20*time.Millisecond): // an election takes a second
			return state.NotWritten(err)
		}
	}
	return nil
}

// askLeader asks the leader, local or remote. It returns a revision that has the version.
func (vs *Versions) askLeader(ctx context.Context, to clusterversion.Version) (node.Rev, error) {
	s := vs.s
	if s.port == nil || s.leading() {
		return vs.attempt(to)
	}
	l := s.toLeader(ctx, 0)
	if l == nil {
		return 0, errNotLeader
	}
	if s.port.knownBy(l.conn) < to { // it would take the call for one about its own newest version
		holdups := vs.holdups(ctx, vs.concerned(), to)
		if len(holdups) == 0 {
			return 0, errNotLeader // it has just been upgraded
		}
		return 0, heldUp(holdups)
	}
	b, err := l.ask(ctx, callRaise, []byte{byte(to)})
	if err != nil {
		return 0, err
	}
	return decodeOutcome(b)
}

// answer serves callRaise.
func (vs *Versions) answer(body []byte) (node.Rev, error) {
	if len(body) == 0 {
		return 0, errors.New("the call names no cluster version")
	}
	return vs.attempt(min(clusterversion.Version(body[0]), clusterversion.Newest))
}

// attempt returns a revision that has the version, whichever attempt has written it.
func (vs *Versions) attempt(to clusterversion.Version, conds ...persistence.Cond) (node.Rev, error) {
	err := vs.commit(to, conds)
	if vs.s.ClusterVersion() < to {
		return 0, err
	}
	record, _ := vs.s.Get(state.VersionKey)
	return record.Rev, nil
}

// commit asks all conductors, and writes the version unless one of them holds it up.
func (vs *Versions) commit(to clusterversion.Version, conds []persistence.Cond) error {
	s := vs.s
	if _, err := s.readRound(); err != nil { // what earlier leaders left in the log is applied now
		return err
	}
	cur, _ := s.Get(state.VersionKey) // before the version is read, so that the condition fails if it rises in between
	if s.ClusterVersion() >= to {
		return nil
	}
	asked := vs.concerned()
	if holdups := vs.holdups(s.life, asked, to); len(holdups) > 0 {
		return heldUp(holdups)
	}
	defer vs.lock()()
	newcomer := slices.ContainsFunc(vs.concerned(), func(name string) bool { return !slices.Contains(asked, name) })
	if newcomer || !s.leading() {
		return fmt.Errorf("%w: the members of the log are changing", persistence.ErrNoQuorum)
	}
	if s.low.Load() {
		return persistence.ErrDiskLow
	}
	tx := state.SetVersion(cur, to)
	tx.If = append(tx.If, conds...)
	if to == clusterversion.Newest {
		tx.Del = []persistence.Key{state.CountdownKey}
	}
	e, err := s.Prepare(tx)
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
	s.log.Info("the cluster version is set: releases that do not know it can neither join nor open a data folder", "version", to, "conductors", asked)
	return nil
}

// markFolder lets the file FORMAT follow the cluster version.
func (vs *Versions) markFolder() error {
	vs.marking.Lock()
	defer vs.marking.Unlock()
	version := vs.s.ClusterVersion()
	if version == vs.marked {
		return nil
	}

	if err := vs.s.dir.FollowVersion(version); err != nil {
		return err
	}
	vs.marked = version
	return nil
}
