// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package sol is the client side of IPMI Serial over LAN as state machines, without sockets, keys or a clock.
// docs/SOL.md lists the seven rules that the comments cite.
//
// # Usage
//
//	a := sol.Activation{Force: true}
//	for !done { done, err = a.Reply(exchange(a.Request()), session) }
//	c := sol.NewConn(link, &input, params, now)
//	c.Payload(now, b)     // a SOL payload has arrived
//	c.Reply(now, reply)   // the answer to a command has arrived
//	c.Tick(now)           // at c.Due(), and after input was written
//
// Times are durations since any fixed start.
//
// # Concurrency
//
// An Activation and a Conn belong to one goroutine. Any goroutine may write to an Input.
//
// # Failure
//
// Malformed payloads are ignored. Signs of missing output, theft and a silent BMC become events of package bmc.
package sol
