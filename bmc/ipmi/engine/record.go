// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/netip"
	"sync/atomic"
	"unique"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// BMC is one BMC as one login sees it, or a blade behind it. Nodes with equal addresses and logins share session and turn.
type BMC struct {
	Addr  netip.AddrPort
	Login unique.Handle[rmcp.Login]
	Route rmcp.Route
}

// stage is what a record is doing.
type stage uint8

const (
	idle          stage = iota // nothing outstanding
	queued                     // in the ready queue
	waiting                    // in the handshake queue
	handshaking                // handshake outstanding
	awaitingClose              // Close Session outstanding; the job continues afterwards
	exchanging                 // command outstanding: only then a reply is taken
	pausing                    // the BMC said busy; the command goes out again when the timer fires
	probing                    // sessionless liveness probe outstanding
	quarantined                // our code panicked on it; requests fail
)

// record is a BMC. An idle one is a few hundred bytes; session and handshake are allocated only while they exist. All fields belong
// to the shard's goroutine but users, which the shard's mutex guards, and sibling.
type record struct {
	Addr  netip.AddrPort
	Login unique.Handle[rmcp.Login]
	users int32 // handles

	shortTill uint32 // second of shard time until which short is its idle time

	sibling atomic.Pointer[record] // ring of the logins at this BMC, nil = this is the only one; written under the shard's mutex

	slot  uint32 // index in shard.slots, 0 = none yet
	stage stage
	suite uint8 // index of the cipher suite being tried or known to work
	try   uint8 // how often the outstanding message was sent
	flags flag

	sess    *rmcp.Session
	guid    node.GUID      // of the newest session
	closing closingSession // the previous session
	hs      *rmcp.Handshake
	bridge  *bridge // nil = the BMC has not been asked about a blade

	polls  *waiter // ask for the next reading
	asking *waiter // are answered by the outstanding reading
	mut    *Call   // mutating calls in order
	reads  *Call   // other calls in order
	slow   *Call   // background calls in order
	cur    *Call   // the outstanding command is this call's; nil = a reading for asking, or a keep-alive

	net  *bucket // of its subnet, nil = no limit
	turn int64   // when its next reading may begin, as the buckets have it; 0 = not asked yet

	mute      uint8  // consecutive logins that the BMC began and then left unanswered
	fails     uint8  // jobs in a row that got no answer at all
	probe     byte   // rqSeq of the probe or greeting that is outstanding or was last
	port      port   // of the session or the handshake
	forgot    uint8  // readings in a row that found a kept session forgotten
	short     uint32 // milliseconds: half the idle time before the last such reading
	lastUse   int64  // when the BMC last proved that the session lives (shard time)
	keepTill  int64  // until when the session is kept alive for the next reading; 0 = there was none yet
	heldTill  int64  // no login before: cause says why
	cause     error
	restTill  int64 // no reading logs in before: refusal says why
	restCause error
	refusals

	lineSession uint32 // the BMC's id of the session that a console took last
	crowdedTill int64  // no console is opened before: the last one had to give up its session slot

	due                  int64 // tick of the timer, 0 = not armed
	timerNext, timerPrev *record
	queueNext            *record
}

type flag uint32

const (
	flagFresh     flag = 1 << iota // the running request has had its fresh handshake
	flagPriv                       // the outstanding command is Set Session Privilege Level before cur
	flagProbed                     // cur is of class once, and the session has just been seen to live
	flagReleased                   // the last handle is closed: end the session as soon as nothing is asked
	flagClosing                    // the outstanding command is Close Session
	flagLogged                     // a refused login was logged
	flagProven                     // suite is known to work
	flagAnonymous                  // made by a blocking call, without a handle
	flagSteady                     // this reading began in a kept session
	flagBrief                      // polled too rarely for keep-alives: each reading closes its session
	flagDoubt                      // this job's next handshake waits for a successful probe
	flagLost                       // the session that this reading began in got no answer
	flagSilent                     // this job is counted in fails
	flagRaise                      // the BMC wants the login's own privilege level for this job
	flagGreeting                   // the handshake waits for the answer to its greeting
	flagSkipped                    // a suite was passed over while the BMC answered nothing at all
	flagKeepAlive                  // this job only keeps the session open
	flagSparse                     // readings alone have not always kept its session open
)

func (r *record) has(f flag) bool { return r.flags&f != 0 }

// waiter is one Poll that waits for its answer; waiters are reused.
type waiter struct {
	next *waiter
	sink bmc.Sink
	bladeTurn
}

// queueOf returns the queue in which a call waits.
func (r *record) queueOf(c *Call) **Call {
	switch {
	case c.Mutating:
		return &r.mut
	case c.Slow:
		return &r.slow
	default:
		return &r.reads
	}
}
