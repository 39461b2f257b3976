// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"errors"
	"sync"

	"github.com/hashicorp/raft"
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
	w := &pipeline{AppendPipeline: p, t: t, done: make(chan struct{})}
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
	t        *transport
	previous *raft.AppendEntriesResponse // belongs to the one goroutine that sends
	done     chan struct{}
	once     sync.Once
}

// AppendEntries implements raft.AppendPipeline. Raft's reader gets each message of a batch with an answer of its own.
func (p *pipeline) AppendEntries(q *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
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
	return p.AppendPipeline.Close()
}
