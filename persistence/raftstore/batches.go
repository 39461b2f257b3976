// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"fmt"

	"github.com/hashicorp/raft"

	"ferrite/node"
	"ferrite/persistence/logfile"
)

// Raft bounds a batch by its number of entries alone, so a batch may have hundreds of megabytes. leanLog keeps them out of memory, and
// the transport sends the batch as several ordinary messages, which every version understands.
const (
	// maxMessage bounds the data of the entries in one message. The largest entry has half of it.
	maxMessage = 1 << 20
	// maxKept is the size of the largest entry whose data leanLog keeps. A whole batch of these has 4 MB.
	maxKept = 8 << 10
)

// leanLog is the log file as raft reads it: a large command that is committed comes without its data, because raft queues up to 65,536
// entries for the state machine. That and the transport read the data when they use it. A committed entry cannot change in between.
type leanLog struct {
	logfile.Store
	committed func() node.Rev
}

// GetLog implements raft.LogStore.
func (g leanLog) GetLog(index uint64, l *raft.Log) error {
	if err := g.Store.GetLog(index, l); err != nil {
		return err
	}
	if l.Type == raft.LogCommand && len(l.Data) > maxKept && node.Rev(index) <= g.committed() {
		l.Data = []byte{} // not nil: the state machine would take that for an entry without effect
	}
	return nil
}

// omitted reports whether leanLog has left out an entry's data. No command is empty.
func omitted(l *raft.Log) bool { return l.Type == raft.LogCommand && len(l.Data) == 0 }

// fits reports whether a batch can be sent as it is.
func fits(q *raft.AppendEntriesRequest) bool {
	size := 0
	for _, l := range q.Entries {
		if size += len(l.Data); size > maxMessage || omitted(l) {
			return false
		}
	}
	return true
}

// nextMessage returns the message that follows the first sent entries of a batch. It has at least one entry.
func (t *transport) nextMessage(q *raft.AppendEntriesRequest, sent int) (*raft.AppendEntriesRequest, error) {
	if isClosed(t.ending) {
		return nil, raft.ErrTransportShutdown
	}
	var entries []*raft.Log
	size := 0
	for _, l := range q.Entries[sent:] {
		if omitted(l) {
			whole := new(raft.Log)
			if err := t.logs.GetLog(l.Index, whole); err != nil { // the log was cut meanwhile, and raft will send a snapshot
				return nil, fmt.Errorf("log entry %d: %w", l.Index, err)
			}
			l = whole
		}
		if size += len(l.Data); size > maxMessage && len(entries) > 0 {
			break
		}
		entries = append(entries, l)
	}
	return message(q, sent, entries), nil
}

// message returns a message with the entries that follow the first sent ones of a batch.
func message(q *raft.AppendEntriesRequest, sent int, entries []*raft.Log) *raft.AppendEntriesRequest {
	m := *q
	m.Entries = entries
	if sent > 0 {
		m.PrevLogEntry, m.PrevLogTerm = q.Entries[sent-1].Index, q.Entries[sent-1].Term
	}
	// A follower commits up to this index whatever it holds there, and beyond the message it may hold entries of a deposed leader.
	m.LeaderCommitIndex = min(q.LeaderCommitIndex, m.PrevLogEntry+uint64(len(entries)))
	return &m
}
