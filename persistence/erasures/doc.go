// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package erasures stores the records of erasures on disk, reads them in pages, and deletes those that are too old or too many (D6).
//
// # Usage
//
//	tx.Put = append(tx.Put, erasures.Put(record)) // in the entry that ends the erasure
//	page, next := erasures.Page(store, erasures.Query{Limit: 100, Wants: wanted})
//	go erasures.Keeper{Store: store, Limits: limits, Logger: log}.Run(ctx) // on the leader
//
// There is no index. A record's key begins with its node's UUID, and any other search reads all records.
//
// # Concurrency
//
// All functions may be called from any goroutine. Records never change, so two Keepers do no harm.
//
// # Failure
//
// A Keeper logs a failed commit, and tries again a minute later.
//
// # Cost
//
// A record takes about 1 KB on disk and no memory, and holds about 300 disks. Above erasure_max_mb, owners share the space evenly, and so
// do the lessees of an owner and the nodes of a lessee. A lessee reads neither the user nor the error of a record.
package erasures
