// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package watch lets clients wait for changes: a watch streams them, and a long poll repeats a request until its answer differs. One
// Hub wakes all waiters at common revisions and shares encoded messages among them. It is safe for concurrent use.
//
// # Design
//
// A watcher is only a revision, and the replica answers what has changed since. So a slow client costs no memory, and can resume on any
// conductor. A queue for each watcher would grow until it is dropped. NATS omits some changes, and is not filtered by project.
package watch
