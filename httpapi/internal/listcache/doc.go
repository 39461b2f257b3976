// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package listcache keeps what makes a repeated list cheap: sorted indexes of nodes, their encoded JSON, the ETags of recent queries, and
// the markers of recent pages. All of it is bounded, built on demand, and safe for concurrent use.
//
// # Design
//
// Readers build these and validate them by revision, because otherwise every commit on every conductor would pay for lists that nobody may
// ask for. With whole pages in the cache, one change would invalidate a thousand nodes. An index serves one sort key or one equality
// filter, and other lists walk the records until their page is full.
package listcache
