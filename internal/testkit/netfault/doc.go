// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package netfault simulates network partitions between conductors: traffic from one host to another can be blocked and restored from
// outside the process.
//
// # Usage
//
//	s, err := netfault.Follow("127.78.0.1", file, log)   // this host; the file has a line "FROM TO" for each cut direction
//	c, err := s.Dial(ctx, "127.78.0.2:7947")             // instead of net.Dial
//	if s.Lost("127.78.0.2:7946") { return }              // before a datagram is sent
//	at, err := s.Relay("127.78.0.2:4248")                // for a caller that dials by itself: dialling at leads there
//
// It is for tests, and no part of a normal ferrite: only a build with -tags cuttable has it.
//
// A cut acts like a broken cable, not like a closed port. A new connection waits for its answer, as long as the caller
// waits. An existing one delivers nothing, closes and resets included; what was sent meanwhile arrives after the cut, as
// TCP retransmits, if both sides still want the connection. Datagrams are lost. Each direction is cut by itself.
// A TO with a port cuts only that port, as a firewall that drops its packets does.
//
// The side that dials applies the cut to both directions of a connection, the sender for datagrams. So all processes must follow the
// same file, and accepted connections need nothing. The kernel's packets for a dead process bypass the switch.
//
// # Concurrency
//
// All methods may be called from any goroutine. Close ends all connections, and waits for all goroutines.
//
// # Failure
//
// A file that is not there cuts nothing. Follow refuses one that it cannot read; later the last that could be read stays.
//
// # Design
//
// The chaos test uses this where it has no network namespaces. A proxy could not tell senders apart, because gossip advertises one address
// to all. With a setting in the normal binary, anybody who can change its environment could partition a cluster. BMCs, clients and an
// external NATS are not cut. Every new path between conductors must dial through its Cable.
package netfault
