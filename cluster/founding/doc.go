// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package founding decides which conductor begins a new log, and whether a starting conductor belongs to the cluster that it meets.
//
// # Usage
//
//	c := &founding.Candidate{Name: name, Expect: 3, Join: peers, Membership: gossip, Log: log}
//	begin, err := c.Gather(ctx, fresh)
//
// # Concurrency
//
// A Candidate is safe for concurrent use.
//
// # Failure
//
// Gather waits until its context ends, and logs what is missing. A duplicate name or a foreign data folder ends the start.
//
// # Design
//
// The first conductor by name founds the log and adds the others, so founding, growing and replacing a voter share one path. If all
// bootstrapped the same list, one conductor too many would make the lists differ. A partition at the very start can found two logs. Both
// are empty and refuse each other, and the operator clears one.
package founding
