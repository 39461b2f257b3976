// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package workers runs functions on goroutines that it reuses, because growing a new goroutine's stack costs more than short work does.
//
// # Usage
//
//	var pool workers.Pool
//	defer pool.Close()
//	pool.Schedule(work)
//
// # Concurrency
//
// All methods may be called from any goroutine. Work never waits for a worker.
//
// # Failure
//
// Nothing fails. Work that is scheduled after Close still runs.
package workers
