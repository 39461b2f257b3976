// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package recording keeps what a BMC has answered in a file that its owner can share.
//
// A Recorder sees the exchanges of both engines, from any goroutine. It stores nothing of a request's login. File then replaces all that
// names a machine, a site or a person, with the same stand-in for each value (ADR 80). That rests on names of properties and on the forms of
// values, so it can miss free text.
package recording
