// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence/logfile"
)

// An election stores a term and a vote at the candidate, and then at a voter: six writes of three syncs each.
// A candidate that gives up before they are done begins a new term, so on slow disks no leader would ever be elected.
// Its timeout therefore grows with the time of its own syncs. It also grows when elections fail, because the slow
// disk may be a voter's. The timeout after which a silent leader is missed stays as it is.
const (
	syncsPerWrite   = 3
	electionSyncs   = 8 * syncsPerWrite // with two writes to spare
	electionBackoff = 4                 // the factor for each failed election
	longestBackoff  = 16 * time.Second  // raft waits for up to twice the timeout
	longestElection = time.Minute
	syncsKept       = 3 // the shortest counts, so that one pause of the disk delays no failover
)

// electionTimer sets raft's election timeout. Raft reads it when an election begins, so a change serves the next one.
type electionTimer struct {
	reloading *sync.Mutex // see Store

	mu    sync.Mutex      // guards the fields below
	raft  *raft.Raft      // nil = it has not started
	syncs []time.Duration // the latest ones
	terms int             // begun since the last append; every leader appends an entry at once
}

// attach names the raft whose timeout is set.
func (e *electionTimer) attach(r *raft.Raft) { e.update(func() { e.raft = r }) }

// synced notes the duration of one sync.
func (e *electionTimer) synced(took time.Duration) {
	e.update(func() {
		if len(e.syncs) == syncsKept {
			e.syncs = slices.Delete(e.syncs, 0, 1)
		}
		e.syncs = append(e.syncs, took)
	})
}

func (e *electionTimer) termBegan() { e.update(func() { e.terms++ }) }

func (e *electionTimer) appended() { e.update(func() { e.terms = 0 }) }

// update makes a change, and gives raft the timeout that follows from it.
func (e *electionTimer) update(change func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	change()

	if e.raft == nil || !e.reloading.TryLock() { // the next sync tries again
		return
	}
	defer e.reloading.Unlock()

	c := e.raft.ReloadableConfig()
	wanted := e.timeout(c.HeartbeatTimeout)
	if wanted != c.ElectionTimeout {
		c.ElectionTimeout = wanted
		_ = e.raft.ReloadConfig(c) // it refuses only a timeout below the heartbeat's
	}
}

// timeout is the time that an election gets. The caller holds mu.
func (e *electionTimer) timeout(least time.Duration) time.Duration {
	forVoters := least
	for range e.terms - 1 { // the newest term may yet get its leader
		forVoters = min(electionBackoff*forVoters, longestBackoff)
	}

	var forDisk time.Duration
	if len(e.syncs) > 0 {
		forDisk = min(electionSyncs*slices.Min(e.syncs), longestElection)
	}
	return max(least, forVoters, forDisk)
}

// termKey is where raft stores its current term.
const termKey = "CurrentTerm"

// timedLog reports its writes to an electionTimer.
type timedLog struct {
	logfile.Store
	timer *electionTimer
}

// StoreLogs implements raft.LogStore. An append takes one sync.
func (l timedLog) StoreLogs(entries []*raft.Log) error {
	defer l.timer.appended()
	return l.timed(1, func() error { return l.Store.StoreLogs(entries) })
}

// Set implements raft.StableStore.
func (l timedLog) Set(key, value []byte) error {
	return l.timed(syncsPerWrite, func() error { return l.Store.Set(key, value) })
}

// SetUint64 implements raft.StableStore, and skips a write that changes nothing. A candidate stores its term again
// before it answers the winner's first heartbeat, and on a slow disk the winner would step down in that time.
func (l timedLog) SetUint64(key []byte, value uint64) error {
	stored, err := l.GetUint64(key)
	if err == nil && stored == value {
		return nil
	}

	if string(key) == termKey {
		l.timer.termBegan()
	}
	return l.timed(syncsPerWrite, func() error { return l.Store.SetUint64(key, value) })
}

func (l timedLog) timed(syncs int, write func() error) error {
	began := time.Now()
	err := write()
	l.timer.synced(time.Since(began) / time.Duration(syncs))
	return err
}
