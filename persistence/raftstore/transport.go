// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence/internal/broadcast"
)

// rpcTime is how long a member has to take more of one of raft's messages, or to answer it (package progress).
const rpcTime = 5 * time.Second

// heartbeatGap is the longest time that raft waits between two heartbeats, given how long followers tolerate a silent leader.
func heartbeatGap(patience time.Duration) time.Duration { return patience / 5 }

// transport is raft's own, except that it sends entries in messages of bounded size (batches.go), that it reports how far snapshots
// have come, and that a send into a pipeline always returns (pipeline.go).
type transport struct {
	*raft.NetworkTransport
	logs      raft.LogStore    // has the data that leanLog omits
	ending    <-chan struct{}  // closed at shutdown
	activity  *broadcast.Event // see Store
	rollCalls *rollCalls       // likewise
	leads     func() bool
	isAhead   func(raft.ServerID) bool
	renew     func(snapshot uint64) bool // takes a snapshot if more has been applied than that one holds, and reports whether it did
	overdue   time.Duration              // how long after a member's answer to a heartbeat its next one is overdue
	pipelines sync.Map                   // the open *pipeline of each raft.ServerID
	snapshots sync.Map                   // the *snapshotReader of each raft.ServerID that is being sent a snapshot

	electionTimeout func() time.Duration // see electionTimer
}

func newTransport(p *port, c *raft.Config) *transport {
	leads := func() bool { r := p.of.Load(); return r != nil && r.State() == raft.Leader }
	renew := func(snapshot uint64) bool {
		r := p.of.Load()
		return r != nil && uint64(p.s.Applied()) > snapshot && r.Snapshot().Error() == nil
	}
	electionTimeout := func() time.Duration {
		if r := p.of.Load(); r != nil {
			return r.ReloadableConfig().ElectionTimeout
		}
		return c.ElectionTimeout
	}
	return &transport{
		logs: p.s.logs, ending: p.ending, activity: &p.s.activity, rollCalls: &p.s.rollCalls,
		leads: leads, isAhead: p.s.Members.isAhead, renew: renew, electionTimeout: electionTimeout, overdue: heartbeatGap(c.HeartbeatTimeout) * 3 / 2,
		NetworkTransport: raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Stream: partingLayer{layer{p}, p.s}, MaxPool: 3, MaxRPCsInFlight: inFlight, Timeout: rpcTime, Logger: c.Logger,
		}),
	}
}

// AppendEntries implements raft.Transport. The answer is always that of the last message: raft takes a success as proof that it still
// leads (R1), so an earlier one must not stand in for a failure.
func (t *transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, q *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse) error {
	if fits(q) {
		calls := t.rollCalls.underWay()
		err := t.NetworkTransport.AppendEntries(id, target, q, r)
		if err != nil || !r.Success { // heartbeats come this way, and are the first to notice that a member has restarted or voted
			t.activity.Fire()
			return err
		}
		for _, c := range calls {
			c.accepted(id, q.Term)
		}
		if p, ok := t.pipelines.Load(id); ok {
			p.(*pipeline).heartbeatAnswered()
		}
		return nil
	}
	send := func(m *raft.AppendEntriesRequest) error {
		*r = raft.AppendEntriesResponse{}
		return t.NetworkTransport.AppendEntries(id, target, m, r)
	}
	// Messages without entries find out whether the member's log reaches the batch, and how much of the batch an earlier attempt has
	// delivered: logs that agree in one entry agree in all before it.
	if err := send(message(q, 0, nil)); err != nil || !r.Success {
		return err
	}
	sent := 0
	if r.LastLog > q.PrevLogEntry {
		held := int(min(r.LastLog-q.PrevLogEntry, uint64(len(q.Entries))))
		if err := send(message(q, held, nil)); err != nil {
			return err
		}
		if r.Success {
			sent = held
		}
	}
	for sent < len(q.Entries) {
		m, err := t.nextMessage(q, sent)
		if err != nil {
			return err
		}
		if err := send(m); err != nil || !r.Success {
			return err
		}
		sent += len(m.Entries)
	}
	return nil
}

var (
	errSnapshotRenewed = errors.New("the member's log goes beyond the snapshot, so it gets a newer one")
	errMemberAhead     = errors.New("the member has applied entries that this log lacks, so it gets no snapshot")
)

// InstallSnapshot implements raft.Transport. It sends nothing to a member whose log reaches the snapshot already. Raft does not know that
// after a batch was delivered in part or an answer was lost, and a member that installs a snapshot older than its log refuses all entries.
func (t *transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, q *raft.InstallSnapshotRequest, r *raft.InstallSnapshotResponse, data io.Reader) error {
	var held raft.AppendEntriesResponse
	probe := &raft.AppendEntriesRequest{RPCHeader: q.RPCHeader, Term: q.Term, PrevLogEntry: q.LastLogIndex, PrevLogTerm: q.LastLogTerm}
	if err := t.NetworkTransport.AppendEntries(id, target, probe, &held); err != nil {
		return err
	}
	if held.Success {
		*r = raft.InstallSnapshotResponse{RPCHeader: held.RPCHeader, Term: held.Term, Success: true}
		return nil
	}
	if held.LastLog > q.LastLogIndex && t.isAhead(id) {
		return errMemberAhead
	}
	if held.LastLog > q.LastLogIndex && t.renew(q.LastLogIndex) { // it may have cut that entry off its own log
		return errSnapshotRenewed
	}
	reader := &snapshotReader{data: data, size: q.Size}
	t.snapshots.Store(id, reader)
	defer t.snapshots.CompareAndDelete(id, reader)
	return t.NetworkTransport.InstallSnapshot(id, target, q, r, reader)
}

// Transfer is the progress of a snapshot on its way to a member, in bytes.
type Transfer struct{ Sent, Size int64 }

// transfers returns the snapshots that are being sent, by member id.
func (t *transport) transfers() map[string]Transfer {
	out := map[string]Transfer{}
	for id, reader := range t.snapshots.Range {
		r := reader.(*snapshotReader)
		out[string(id.(raft.ServerID))] = Transfer{Sent: r.sent.Load(), Size: r.size}
	}
	return out
}

// snapshotReader counts the bytes of a snapshot.
type snapshotReader struct {
	data io.Reader
	size int64
	sent atomic.Int64
}

// Read implements io.Reader.
func (r *snapshotReader) Read(p []byte) (int, error) {
	n, err := r.data.Read(p)
	r.sent.Add(int64(n))
	return n, err
}

// snapshotStall is how long a member waits for more of a snapshot.
const snapshotStall = 30 * time.Second

// watchedSnapshots ends the receipt of a snapshot that has stalled. Raft reads it in its main loop and without a deadline, so a member whose
// leader has frozen or is cut off could neither vote nor follow the next one.
type watchedSnapshots struct {
	raft.SnapshotStore
	s *Store
}

// Create implements raft.SnapshotStore.
func (w watchedSnapshots) Create(v raft.SnapshotVersion, index, term uint64, servers raft.Configuration, at uint64, t raft.Transport) (raft.SnapshotSink, error) {
	sink, err := w.SnapshotStore.Create(v, index, term, servers, at, t)
	if err != nil || w.s.port == nil || index <= uint64(w.s.Applied()) { // this member's own snapshots cross no connection
		return sink, err
	}
	// Raft does not say which connection carries the snapshot. Peers open the others again.
	return watchedSink{sink, time.AfterFunc(snapshotStall, w.s.port.closeRaftConns)}, nil
}

type watchedSink struct {
	raft.SnapshotSink
	stalled *time.Timer
}

// Write implements io.Writer.
func (k watchedSink) Write(p []byte) (int, error) {
	k.stalled.Stop() // a slow disk is no stall
	defer k.stalled.Reset(snapshotStall)
	return k.SnapshotSink.Write(p)
}

// Close implements io.Closer.
func (k watchedSink) Close() error {
	k.stalled.Stop()
	return k.SnapshotSink.Close()
}

// Cancel implements raft.SnapshotSink.
func (k watchedSink) Cancel() error {
	k.stalled.Stop()
	return k.SnapshotSink.Cancel()
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
