// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package byteshare bounds the bytes that large pieces of work hold at one time, and shares them out among projects (A5).
//
// # Usage
//
//	pool := byteshare.Pool{Share: 96 << 20}
//	release, err := pool.Take(ctx, project, size) // "" = the system scope
//
// Each project may hold one share, and all projects together two. The system scope has a share of its own.
//
// # Concurrency
//
// A Pool is safe for concurrent use. The callers of one project are served in order of arrival.
//
// # Failure
//
// Take waits for room until its context ends, and then holds nothing.
package byteshare
