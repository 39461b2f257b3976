// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package engine talks IPMI v2.0 to tens of thousands of BMCs over a few UDP sockets. It knows addresses, logins and commands, and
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
// All methods may be called from anywhere. Inside, a shard is four sockets (ports.go) and one goroutine that owns its BMC records: sessions,
// timers (a timing wheel) and queues need no lock. There is no goroutine, descriptor or runtime timer per BMC. A BMC has one
// session per login and one command outstanding; mutating commands go before other calls, those before polls, and all polls that
// wait share the next reading, which is always sent after they asked. Commands for sensors and the event log give way to all of
// these, one by one. Mutating commands to one BMC are MinCommandInterval apart. Sinks run in the shard's goroutine.
// While only background work is under way, answers may wait 2 ms in the socket, to be taken together (gather.go).
//
// Readings wait for tokens (Rate, SubnetRate); foreground calls use up to half, and do not wait. Logins are rate-limited (Handshakes),
// foreground calls first. Several engines split the three rates (Share). Sessions are kept alive between readings where
// that pays (keepalive.go). A login begins with a request outside a session (greeting.go).
// Close Session is an ordinary command: the next one waits for its response (closesession.go).
//
// A blade behind a BMC (BMC.Route) shares all of this. It gives up the turn after each unanswered try (bladeturns.go), and its answers
// are matched by sequence numbers that rest between uses (sequences.go). A failure that is only the blade's is *bmc.Error with Reached.
//
// A serial console (OpenLine) has a second session with another source port; package sol decides what it sends.
//
// # Failure
//
// A BMC that gave no answer is probed outside a session before the next reading (probe.go). A process that keeps dying opens
// sessions for readings later (crashloop.go), so that those it left behind do not fill the BMCs' tables. Commands that may be
// repeated are sent again after 1, 2 and 4 s (+-20 %), then once more in a new session, and foreground calls in further ones until
// CommandRetryTimeout, unless they were sent and change something (retry.go); chassis reset, NMI, BMC reset and raw requests are
// sent once, and a lost answer is *bmc.Error with Unknown (S12). So is one that does not tell whether the command was carried out
// (verdict.go): a power command is not sent again after it, so that its caller can check the machine first. A command that ends
// without an answer ends its session. Every packet of a mutating command, retransmissions included, needs a live permit (S10). A
// refused login stops all traffic to the BMC for AuthBackOff, a second one stops readings for AuthRest; a BMC that is asked under
// several logins has one session and one command at a time for all of them (samebmc.go); a BMC without a free session slot gets
// SlotBackOff. Received packets are trusted only after source, session id, AuthCode, sequence, padding, checksums and the
// outstanding command have been checked; drops are counted by reason (Stats.Drops) and reported in the sending BMC's error; a BMC
// that sends only invalid packets fails like a silent one. A caller that makes many reads yields a busy BMC while pausing
// (busy.go). A panic quarantines only the affected BMC, for AuthBackOff.
//
// # Design
//
// A BMC drops a session after about 60 s of silence. At the power sync's default of 45 s, the readings alone keep the session, which takes
// fewer packets than 60 s with keep-alives. The price is one session slot of each BMC. A lost RAKP 1 or 3 is sent again within its login,
// because a BMC may count a login that is given up. The copy waits seven seconds, or a BMC that is slow to refuse would count one wrong
// login three times.
//
// Blades share one command at a time, because a chassis controller has few sessions, a slow bus and small tracking tables. So a hung blade
// delays its neighbours, and the wait for a turn does not count towards a deadline (S9). Often only a sequence number with 64 values says
// which blade has answered. Its rest limits a controller to about twelve commands a second. A blade cannot recognize a repetition, so a
// soft power-off is not sent again without a reading.
//
// A console needs its own session, because the power sync drops one after an unanswered command. An ordinary call opens it, so that no
// second login path repeats these rules. "ipmitool sol activate" would need a process for each console, and loses input when the BMC
// refuses a packet. Deactivate Payload ends anybody's console, so a closing line first proves that it is the holder.
package engine
