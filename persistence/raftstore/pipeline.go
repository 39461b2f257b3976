// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// rpcTime is how long a member has to answer one of raft's messages.
const rpcTime = 5 * time.Second

// transport is raft's own, except that a send into a pipeline always returns.
//
// Raft's may block: its reader exits when a follower reports a newer term, and a later send waits for a reader forever. Only the sender
// would close that pipeline, and raft's shutdown waits for the sender. A leader that was paused and deposed would then never shut down.
type transport struct {
	*raft.NetworkTransport
	ending   <-chan struct{} // closed at shutdown
	patience time.Duration   // longer than the previous send and this one can take
}

// AppendEntriesPipeline implements raft.Transport.
func (t *transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	p, err := t.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	w := &pipeline{AppendPipeline: p, patience: t.patience, done: make(chan struct{})}
	go func() {
		select {
		case <-t.ending:
			_ = p.Close()
		case <-w.done:
		}
	}()
	return w, nil
}

// pipeline is an AppendPipeline whose sends time out.
type pipeline struct {
	raft.AppendPipeline
	patience time.Duration
	done     chan struct{}
	once     sync.Once
}

// AppendEntries implements raft.AppendPipeline.
func (p *pipeline) AppendEntries(q *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	stuck := time.AfterFunc(p.patience, func() { _ = p.AppendPipeline.Close() })
	defer stuck.Stop()
	return p.AppendPipeline.AppendEntries(q, r)
}

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.once.Do(func() { close(p.done) })
	return p.AppendPipeline.Close()
}
