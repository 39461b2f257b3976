// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"fmt"
	"sync/atomic"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// States of a call: only a queued one can be withdrawn without trace.
const (
	callQueued    uint32 = iota
	callSent             // a packet of it has left
	callAbandoned        // its caller has gone
)

// Call is one command that somebody waits for. Each Do needs one of its own.
type Call struct {
	Request  rmcp.Request
	Known    *node.Refusal // what the node's record says of the login, nil = nothing
	Priv     byte          // privilege level that it needs
	Mutating bool          // it needs a permit
	Permit   bmc.Permit
	Once     bool // never sent again (S12)
	Patient  bool // its answer is waited for as long as that of one that is never sent again
	Slow     bool // gives way to readings: one of many commands that nobody waits for (sensors, event log)
	Careful  bool // its caller looks at the machine before it is sent again: an answer that does not tell what became of it ends it
	Look     bool // of a person's who only wants to see something: refusals are rationed
	Follows  bool // goes with the mutating call before it: MinCommandInterval does not lie between them
	By       any  // the person's request that it is for, which is tried although the BMC has refused the login a while ago; nil = ours
	Spare    *int // how many tries more "busy" may take, of all calls that have it together; nil = until the caller gives up

	next       *Call
	opening    *opening // set if the call opens a serial line
	lost       bool     // a packet of it got no answer, or one that does not tell what became of it
	renewed    bool     // was outstanding when its session turned out to be gone
	handshakes byte     // handshakes that it has begun afresh
	denied     error    // why it may not be done in a session that the BMC has opened: others are tried
	ended      bool     // owned by the shard's goroutine
	until      int64    // shard time at which its caller gives up, 0 = never
	state      atomic.Uint32
	gone       atomic.Bool           // the caller has gone: no retransmission any more
	held       atomic.Pointer[error] // what keeps it from being tried, nil = nothing
	done       chan outcome
}

// outcome ends a call: data is the last answer without completion code.
type outcome struct {
	data    []byte
	err     error
	auth    bool
	unknown bool
	unasked bool // nothing was sent
}

// fenced reports whether the call needs a permit. An opening does (S14), but it may be repeated and delays no power command.
func (c *Call) fenced() bool { return c.Mutating || c.opening != nil }

func (c *Call) end(o outcome) {
	if c.ended {
		return
	}
	c.ended = true
	c.done <- o // holds 1
}

// late is the error of a call whose caller has given up, with what kept it from being tried.
func (c *Call) late(err error) error {
	if why := c.held.Load(); why != nil {
		return fmt.Errorf("%w: %w", err, *why)
	}
	return err
}

// push adds a call to a queue.
func push(q **Call, c *Call) {
	for *q != nil {
		q = &(*q).next
	}
	*q = c
}
