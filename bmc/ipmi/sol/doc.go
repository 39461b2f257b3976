// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package sol is the client side of IPMI Serial over LAN as state machines, without sockets, keys or a clock.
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
// # The seven rules
//
// SOL has 15 sequence numbers and one packet outstanding each way. Some BMCs answer a repeated packet; others are silent. Comments cite
// these rules by number.
//
//  1. The first packet is empty, because a BMC may take it for a repeat from the session before. Repeating it shows the kind of BMC.
//  2. Typed text keeps one number. A silent BMC also gets empty packets with later numbers: an answer to one proves that the text
//     arrived.
//  3. A repeat waits 1.5 times the longest round trip, at least 100 ms. After repeats the next number waits half of that, so that it
//     overtakes no copy. A BMC that answers repeats would type a copy again if the network held it back for longer.
//  4. A number from the BMC keeps the length of its first copy. Overtaken copies are acknowledged and not shown.
//  5. Acknowledgements travel alone and at once. On a lossy path they are repeated.
//  6. What the BMC does not accept goes out under the next number.
//  7. Every sign of missing or doubled output becomes a marker.
//
// "go test ./bmc/ipmi/sol -run LossModel -v -model.runs 300" tries them against both kinds of BMC in virtual time, with one-way delays
// of 1 to 180 ms. Of 1,800 runs at each loss rate, none has wrong input. No screen is wrong up to 10 % loss each way, and 9 are at 20 %:
// if the BMC gives up on a packet of which every copy was lost, there may be no sign, and so no marker.
//
// # Concurrency
//
// An Activation and a Conn belong to one goroutine. Any goroutine may write to an Input.
//
// # Failure
//
// Malformed payloads are ignored. Signs of missing output, theft and a silent BMC become events of package bmc.
package sol
