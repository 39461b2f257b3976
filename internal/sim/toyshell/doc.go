// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package toyshell is the machine behind a simulated serial line: it boots, echoes and knows a few commands.
//
// # Usage
//
//	m := toyshell.Machine{Name: "sim7"}
//	m.Boot(now, "pxe")
//	m.Type([]byte("echo hello\r"))
//	out, next := m.Run(now)      // what it has printed, and when to call Run again
//
// # Concurrency
//
// A Machine has no goroutine, clock or lock. Its owner serializes the calls.
//
// # Failure
//
// Input beyond the type-ahead buffer or the line length is dropped, as a terminal drops it. No real program is ever run.
package toyshell
