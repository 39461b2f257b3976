// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/internal/sched/ctxtime"
)

// inFlight is how many messages a pipeline has under way. With two, a send returns only when the previous message has its answer.
const inFlight = 2

var errPipelineBroken = errors.New("the member has refused the previous message, or has not answered it")

// AppendEntriesPipeline implements raft.Transport.
func (t *transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	p, err := t.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	w := &pipeline{AppendPipeline: p, t: t, id: id, done: make(chan struct{})}
	w.watchdog = time.AfterFunc(t.overdue, func() {
		w.unheard.Store(true)
		t.activity.Fire()
	})
	t.pipelines.Store(id, w)
	go func() {
		select {
		case <-t.ending:
			_ = p.Close()
		case <-w.done:
		}
	}()
	return w, nil
}

// pipeline is an AppendPipeline whose messages are bounded, and whose sends always return.
//
// Raft's may block: its reader exits at the first answer that is no success, and the second send after that waits for a reader forever.
// Only the sender would close that pipeline, and raft's shutdown waits for the sender. So the first send after that fails here.
type pipeline struct {
	raft.AppendPipeline
	t    *transport
	id   raft.ServerID
	done chan struct{}
	once sync.Once

	unheard  atomic.Bool // the answer to a heartbeat is overdue
	watchdog *time.Timer // sets unheard

	// The fields below belong to the one goroutine that sends.
	previous *raft.AppendEntriesResponse
	repeats  int             // messages in a row that only said that the whole log is committed
	repeated uint64          // the last index of that log
	activity <-chan struct{} // is closed by the first activity after the last of them
}

// AppendEntries implements raft.AppendPipeline. Raft's reader gets each message of a batch with an answer of its own.
func (p *pipeline) AppendEntries(q *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if p.holdRepeat(q) {
		return nil, nil // raft ignores the future
	}
	if fits(q) {
		return p.send(q, r)
	}
	for sent := 0; ; {
		m, err := p.t.nextMessage(q, sent)
		if err != nil {
			return nil, err
		}
		if sent += len(m.Entries); sent == len(q.Entries) {
			return p.send(m, r)
		}
		if _, err := p.send(m, new(raft.AppendEntriesResponse)); err != nil {
			return nil, err
		}
	}
}

// heartbeatAnswered notes that the connection for heartbeats works.
func (p *pipeline) heartbeatAnswered() {
	p.watchdog.Reset(p.t.overdue)
	p.unheard.Store(false)
}

// repeatEvery is the longest time between two messages of an idle pipeline.
const repeatEvery = time.Second

// holdRepeat delays a message that the member has already confirmed, and reports whether new entries have made it obsolete meanwhile.
//
// Raft sends the commit index after every CommitTimeout, also if it has not changed. That time must be short, because a follower's reads
// and writes wait for it, and it cannot be changed while raft runs. Heartbeats take another connection, and are not delayed. While
// that connection stalls, nothing is delayed, because these messages are then the leader's only contact with the member.
func (p *pipeline) holdRepeat(q *raft.AppendEntriesRequest) (obsolete bool) {
	if len(q.Entries) > 0 || q.LeaderCommitIndex != q.PrevLogEntry || q.PrevLogEntry == 0 {
		p.repeats = 0
		return false
	}
	if p.repeated != q.PrevLogEntry {
		p.repeats, p.repeated = 0, q.PrevLogEntry
	}
	grown := func() bool { last, err := p.t.logs.LastIndex(); return err == nil && last > q.PrevLogEntry }
	// The second send has waited for the answer to the first. A former leader must not wait: its heartbeats end with its pipelines.
	if p.repeats >= inFlight && p.t.leads() && !p.unheard.Load() && !grown() {
		select {
		case <-p.activity:
		case <-p.t.ending:
		case <-time.After(ctxtime.ToBeat(repeatEvery)):
		}
		if grown() {
			p.repeats = 0
			return true
		}
	}
	p.repeats, p.activity = p.repeats+1, p.t.activity.Next()
	return false
}

func (p *pipeline) send(q *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	f, err := p.AppendPipeline.AppendEntries(q, r)
	if err != nil {
		return nil, err
	}
	if p.previous != nil && (!p.previous.Success || p.previous.Term > q.Term) {
		return nil, errPipelineBroken
	}
	p.previous = r
	return f, nil
}

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.once.Do(func() { close(p.done) })
	p.t.pipelines.CompareAndDelete(p.id, p)
	p.watchdog.Stop()
	return p.AppendPipeline.Close()
}
