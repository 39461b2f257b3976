// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package teardown limits how many machines in use the cluster tears down in an hour.
//
// # Usage
//
// A [Limiter] wraps each way from a request to a node's actor. It counts a machine in the log before it passes the request on, so the
// node's owner need not know the limit.
//
// # Concurrency
//
// A Limiter may be used by several goroutines. All conductors change one record by compare-and-set, and each has one commit under way.
//
// # Failure
//
// A request that cannot be counted is refused. One whose outcome is not known stays counted, so a crash can only make the count too high.
//
// # Design
//
// A question stops no script, and Ironic's max_concurrent_clean only slows a mass teardown. Counting in the node's own entry would be
// atomic, but all actors would conflict on one record, and an owner without the limit would escape it.
//
// Only a lift ends a tripped limit, because a controller that retries would otherwise erase the fleet hour by hour. The status is 503,
// which clients know from Ironic's limits. The default follows the size of the fleet, because no one number suits both a rack and a cloud.
package teardown
