// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package state is the log's state machine: records, unique keys, the outbox and their readers. All stores share it and differ only in
// where their log is.
//
// # Usage
//
//	r := state.NewReplica(state.NewCodec(ring), state.Bounds{}, storage, failed)
//	e, err := r.Prepare(tx)                                          // validates the transaction
//	out := r.Apply([]state.LogEntry{{Rev: 1, Data: e.Encode()}})     // conditions, storage, memory, watchers
//
// An entry (entry.go) goes through check, plan, write and show (apply.go, plan.go). A record is a header and a value (record.go), and the
// value JSON with secrets sealed (codec.go, form.go). Backups and snapshots have one form (backup.go). Each entry updates
// the digest of the state (digest.go).
//
// Large values lie outside their records (L7): largeparts.go says which parts of a kind these are, largepropose.go sends them through the
// log, largeapply.go counts their users, and largestore.go reads them. A node's firmware components lie in its firmware record
// (components.go). typedinfo.go chooses the stored form of a node's guard, installation and clean-up. usage.go sums up what projects store.
//
// In memory, ports are packed (ports.go), and records share what they have in common (intern.go).
//
// # Concurrency
//
// One goroutine at a time calls Apply; readers may run in any goroutine and see each entry atomically. Values that are handed out are
// shared: never write to them.
//
// # Failure
//
// Apply depends on nothing but the log (L4). A read or write error stops the replica permanently; every later call returns it.
package state
