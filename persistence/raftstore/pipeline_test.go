// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence/internal/broadcast"
)

// loopbackTransport has no pool of connections, because Close would leave those open.
func loopbackTransport(t *testing.T) *raft.NetworkTransport {
	t.Helper()
	n, err := raft.NewTCPTransport("127.0.0.1:0", nil, 0, rpcTime, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	return n
}

// TestASendThatNobodyReadsEnds: raft's reader of a pipeline exits when a follower knows a newer term. Later sends must not block forever,
// or raft would never shut down.
func TestASendThatNobodyReadsEnds(t *testing.T) {
	for name, byPort := range map[string]bool{"by the end of the port": true, "by itself": false} {
		t.Run(name, func(t *testing.T) {
			far, near := loopbackTransport(t), loopbackTransport(t)
			stop := make(chan struct{})
			defer close(stop)
			go func() {
				for {
					select {
					case rpc := <-far.Consumer():
						rpc.Respond(&raft.AppendEntriesResponse{Term: 9}, nil)
					case <-stop:
						return
					}
				}
			}()
			ending := make(chan struct{})
			p, err := (&transport{NetworkTransport: near, ending: ending, activity: new(broadcast.Event)}).AppendEntriesPipeline("far", far.LocalAddr())
			if err != nil {
				t.Fatal(err)
			}
			defer p.Close()
			sent, ended := make(chan struct{}, 100), make(chan error, 1)
			go func() {
				for range 100 {
					if _, err := p.AppendEntries(&raft.AppendEntriesRequest{Term: 1}, &raft.AppendEntriesResponse{}); err != nil {
						ended <- err
						return
					}
					sent <- struct{}{}
				}
				ended <- nil
			}()
			<-sent // the first one needs no reader
			if byPort {
				close(ending)
			} else {
				<-p.Consumer() // raft's reader exits after this answer
			}
			select {
			case err := <-ended:
				if err == nil {
					t.Error("100 sends found somebody to read their answers")
				}
			case <-time.After(60 * time.Second):
				t.Fatal("a send waits for a reader that is gone")
			}
		})
	}
}
