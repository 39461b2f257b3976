// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package novabacklog keeps in the log the nodes whose power change Nova has missed (N3).
//
// # Usage
//
//	caller, err := nova.New(nova.Config{Account: account, Backlog: novabacklog.Set{Store: store, Version: version}})
//
// A node has at most one record. Unlike the outbox, the set therefore needs no limit of age or size.
//
// # Concurrency
//
// A Set keeps no state of its own, so the next leader continues where the last one has stopped.
//
// # Failure
//
// After a failed commit, a node is reported once more.
package novabacklog
