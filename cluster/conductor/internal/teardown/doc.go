// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package teardown limits how many machines in use the cluster tears down in an hour.
//
// # Usage
//
// A [Limiter] wraps each way from a request to a node's actor. It counts a machine in the log before it passes the request on, so the
// node's owner need not know the limit. ADR 56 explains the design.
//
// # Concurrency
//
// A Limiter may be used by several goroutines. All conductors change one record by compare-and-set, and each has one commit under way.
//
// # Failure
//
// A request that cannot be counted is refused. One whose outcome is not known stays counted, so a crash can only make the count too high.
package teardown
