// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package look reads many resources of a BMC in few round trips: each one once, two at a time, and lists with $expand.
//
// # Usage
//
//	l, scouts := look.New(maxBytes), new(look.Scouts)
//	defer scouts.End()
//	reader := l.Reader(source, scouts)
//
// The code that follows the links stays sequential. Scouts only fetch what it will ask for next.
//
// # Concurrency
//
// A Look may be used from any goroutine, and each reader gets its own copy of an answer. A Look must not outlast a command.
//
// # Failure
//
// A refusal is an answer like any other, because the engine has repeated one that a second request may have caused.
// After a failure that may pass, the scouts stop, so a BMC in trouble gets no extra requests.
package look
