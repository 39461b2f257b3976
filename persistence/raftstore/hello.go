// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"ferrite/persistence/clusterversion"
	"ferrite/persistence/datadir"
	"ferrite/persistence/state"
)

// The first byte of a connection to the log's port selects its protocol.
const (
	lineRaft = 'r' // raft's own messages
	lineCall = 'c' // calls between members: rpc.go
)

const (
	helloTime = 3 * time.Second
	maxHello  = 64 << 10
)

// hello is the handshake that both sides of a new connection send. It keeps members of different clusters, or with different keys, apart
// (L3, L4).
type hello struct {
	Version clusterversion.Version // that it demands: the cluster version that it has applied (L1)
	Knows   clusterversion.Version `json:",omitempty"` // the newest version that it speaks; 0 = Version
	Cluster string                 // id of the cluster, "" = none yet
	Former  []string               `json:",omitempty"` // ids of its log before it was recovered or restored
	Open    bool                   `json:",omitempty"` // its store is open, so its start can no longer be refused
	Name    string                 // stable name
	ID      string                 // of the member in the log: see memberID
	Keys    []string               // fingerprints of the cluster keys
	Process uint64                 // random; equal values mean the same process
	Refused string                 // in a response: why the connection is refused, "" = accepted
}

func (h hello) knows() clusterversion.Version { return max(h.Version, h.Knows) }

// Refused reports that a peer rejected our handshake, or we rejected the peer's.
type Refused struct{ Peer, Reason string }

func (e *Refused) Error() string { return e.Peer + " refuses this conductor: " + e.Reason }

func (s *Store) hello() hello { return s.helloAs(s.Members.cluster()) }

// helloAs builds the handshake for a member of that cluster.
func (s *Store) helloAs(b datadir.Cluster) hello {
	h := hello{Version: min(s.ClusterVersion(), s.cfg.protocol), Knows: s.cfg.protocol, Name: s.cfg.Name, ID: string(s.id), Keys: s.Codec.Ring.Fingerprints(), Process: s.process, Open: s.open.Load()}
	h.Cluster, h.Former = b.Cluster, b.Former
	if h.Cluster == "" {
		h.Cluster = settingIn(s.Get(state.ClusterKey))
	}
	return h
}

// opens reports whether keys include the current key of others.
func opens(keys, others []string) bool { return len(others) > 0 && slices.Contains(keys, others[0]) }

func writeJSON(w io.Writer, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	_, err = w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...))
	return err
}

func readJSON(r io.Reader, v any) error {
	var n [4]byte
	if _, err := io.ReadFull(r, n[:]); err != nil {
		return err
	}
	size := binary.BigEndian.Uint32(n[:])
	if size > maxHello {
		return fmt.Errorf("a hello of %d bytes, wanted %d at most", size, maxHello)
	}
	b := make([]byte, size)
	if _, err := io.ReadFull(r, b); err != nil {
		return err
	}
	return json.Unmarshal(b, v)
}
