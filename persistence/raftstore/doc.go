// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package raftstore is the persistence.Store of a conductor: hashicorp/raft as the log, alone or with other members, and the resulting
// state on the local disk.
//
// # Usage
//
//	s, err := raftstore.Open(raftstore.Config{Dir: dir, Name: "c1", Key: key})
//	defer s.Close()
//
// With Config.Net the log has several members. They communicate over one port (rpcserver.go): raft's own messages, and calls that hand
// writes and read indexes to the leader (rpc.go, forward.go). Questions and probes use kept connections (keptlines.go), which can
// also carry the conductors' requests (carrier.go). The leader admits new members and promotes voters: Store.Members
// (members.go). Store.Keys rotates the cluster key (keyring.go), and Store.Versions raises the cluster version (version.go).
//
// A member catches up in messages of bounded size whose deadlines follow their progress (transport.go, batches.go). Until it has, it gets
// no vote (behind.go).
//
// A write returns once it is in the log and visible in memory; badger gets it moments later, in a batch (see package storage).
//
// The folder is kept within a multiple of its live data (compact.go). A member whose disk is full leaves the log until there is room
// (fulldisk.go).
//
// # Repairs
//
// The repair depends on what is damaged:
//
//   - For a file of the log or the snapshot, the member writes a new snapshot of its state, and deletes the file. It keeps running.
//   - A small file, such as member.id or CURRENT, is written anew from memory.
//   - For the state, the member restarts, and rebuilds it from its own snapshot and log. It keeps its vote.
//   - If a start finds the log or the snapshot damaged, or the state is damaged too, the member takes a copy from the others, and joins under a
//     new id. A single member stops.
//
// The file DAMAGED lets a repair go on after a crash. The old data waits in damaged/ until the new copy has caught up and matches its digest.
// A member whose state does not match its digest makes no backup or snapshot.
//
// # Concurrency
//
// All methods may be called from any goroutine. One goroutine applies the log.
//
// # Failure
//
// Damage is found by reads, by a scrub (scrub.go) and by comparing digests (compare.go), and is repaired (repair.go).
//
// Open refuses and names damage that it cannot repair, or a lack of space or descriptors. An fsync error ends the process at once,
// because a second fsync may succeed without having written; what was acknowledged is in the log, and the next start reads it.
//
// # Design
//
// Our own calls share the log's port, because hashicorp/raft forwards neither writes nor read indexes, and does not know who a peer is.
// protoactor's remote would not do, because the log must work before actors run, and gRPC would need generated code and another port. A
// conductor that has lost its disk joins under a new id, because raft must not count on what it once voted and stored. Dialing blocks while
// a member counts as dead, because raft would otherwise back off and make it wait when it returns.
//
// The cluster key is rotated in phases, because every conductor must know a new key before any uses it, and any of them may be down. Only
// fingerprints cross the network, since a key in the log would reach anybody who has the leaked old one. The last phase is manual, so that
// a change with an unknown outcome has time to commit or fail.
package raftstore
