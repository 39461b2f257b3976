// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package recording keeps what a BMC has answered in a file that its owner can share.
//
// A Recorder sees the exchanges of both engines, from any goroutine. It stores nothing of a request's login. File then replaces all that
// names a machine, a site or a person, with the same stand-in for each value. That rests on names of properties and on the forms of
// values, so it can miss free text.
//
// # Design
//
// A recording holds requests and answers in order, and not a tree, because BMCs differ in failures, queries and redirects. It holds its own
// report, so it is a test without code. Stand-ins are counted, because the hash of a serial number could be reversed by trying all. Keeping
// only known properties would be safer, but would drop the vendors' fields that we most need to see.
package recording
