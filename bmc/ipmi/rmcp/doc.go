// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rmcp encodes and decodes the packets of IPMI v2.0: handshakes, sessions with their keys, commands and their answers. It
// does no IO and uses no clock.
//
// # Usage
//
//	h := &rmcp.Handshake{Suite: rmcp.Suites[17], Login: login, Own: id}
//	h.Begin(tag)                              // h.Packet[:h.Size] is the first message
//	s, err := h.Receive(kind, payload)        // the next message, or at last the session
//	n := s.Seal(b, rmcp.NetChassis, rmcp.CmdChassisStatus, nil, iv)
//	head, why := rmcp.Parse(b)
//	message, why := s.Open(b, head)
//
// # Concurrency
//
// A handshake and a session belong to one goroutine. A handshake allocates only its session and that session's
// cipher. Sealing and opening a packet allocate nothing.
//
// # Failure
//
// Nothing in a packet is trusted before it is checked; a Reason says why one is dropped. Errors of a handshake tell whether the
// login, the cipher suite or a session slot was refused.
package rmcp
