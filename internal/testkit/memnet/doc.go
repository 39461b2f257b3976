// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package memnet is a network in memory, for tests in a synctest bubble, whose clock stands still while a goroutine waits on a socket.
// A Listener serves one server. A Network has TCP and UDP with loopback addresses, for parts that tell each other where they listen.
//
// gRPC's bufconn cannot be used there. It starts timers that are due at once, and under the race detector Go 1.26 can crash when two
// goroutines of a bubble do that at the same time.
package memnet
