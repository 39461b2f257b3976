// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package engine talks IPMI v2.0 to tens of thousands of BMCs over a few UDP sockets. It knows places, logins and commands, and
// nothing of what these mean for a machine.
//
// # Usage
//
//	e, err := engine.New(engine.Defaults())
//	h, err := e.Handle(place)                  // a place for the power sweep
//	h.Poll(sink)                               // 0 allocations; the sink gets the power state
//	at, err := e.Find(ctx, place)              // looks a host name up
//	data, err := e.Do(ctx, "mc info", at, &engine.Call{Request: rmcp.Request{NetFn: rmcp.NetApp, Cmd: rmcp.CmdDeviceID}})
//	defer e.Close(ctx)                         // ends all sessions with the BMCs
//
// # Concurrency
//
// All methods may be called from anywhere. Inside, a shard is one socket and one goroutine that owns its BMC records:
// sessions, timers (a timing wheel) and queues need no lock. There is no goroutine, descriptor or runtime timer per
// BMC. A BMC has one session per login and one command outstanding; mutating commands go before other calls, those
// before polls, and all polls that wait share the next reading, which is always sent after they asked. Commands for
// sensors and the event log give way to all of these, one by one. Between two mutating commands to one BMC lies
// MinCommandInterval. Sinks run in the shard's goroutine.
//
// Readings take places in token buckets (Rate, SubnetRate) and wait for them; calls count and do not wait. Logins are rationed
// (Handshakes), those that somebody waits for first. Of several engines each keeps to its part of the three (Share). A BMC that is
// read less often than its sessions live keeps none. The end of a session is a command like others: the next one waits for
// its answer (closesession.go).
//
// A serial console (OpenLine) has a second session on the same socket and goroutine; package sol decides what it sends.
//
// # Failure
//
// A BMC that gave no answer is asked outside of a session before the next reading (probe.go). A process that keeps dying
// opens sessions for readings later (crashloop.go), so that those it left behind do not fill the BMCs' tables.
// Commands that may be repeated are sent again after 1, 2 and 4 s (+-20 %), then once more in a new session, and those that
// somebody waits for in further ones until CommandRetryTimeout, unless they were sent and change something (retry.go); chassis
// reset, NMI, BMC reset and raw requests are sent once, and a lost answer is *bmc.Error with Unknown (S12). So is one that
// does not tell whether the command was carried out (verdict.go): a power command is not sent again after it, for its caller to look at
// the machine first. A command that ends without an answer takes its session with it. Every packet of a mutating
// command, retransmissions included, needs a live permit (S10). A refused login stops all traffic to the BMC for
// AuthBackOff, a second one stops readings for AuthRest; a BMC that is asked under several logins has one session and one
// command at a time for all of them (samebmc.go); a BMC without a free session slot gets SlotBackOff. Received packets are believed only after source,
// session id, AuthCode, sequence, padding, checksums and the outstanding command have been checked; what is dropped is
// counted by reason (Stats.Drops) and told in the error of the BMC that it came from, which a BMC that talks nonsense
// gets as a silent one does. A caller that reads many things gives a busy BMC back while pausing (busy.go). After a panic the BMC that it
// happened on, and nobody else, is left alone for as long.
package engine
