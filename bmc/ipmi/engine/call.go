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

// Call is one blocking command. Each Do needs a new Call.
type Call struct {
	Request  rmcp.Request
	Known    *node.Refusal // login refusal from the node's record, nil = none
	For      node.GUID     // it is sent only in a session that has this GUID, or none; zero = in any
	AsksGUID bool          // its result is the session's GUID, in place of the answer
	Anew     bool          // it ends the open session, and logs in again
	Retires  bool          // it changes the login's password, so that login pauses once it was sent
	Priv     byte          // privilege level that it needs
	Mutating bool          // it needs a permit
	Permit   bmc.Permit
	Once     bool // never sent again (S12)
	Patient  bool // uses the long response timeout of a Once call
	Slow     bool // background command that yields to power readings (sensors, event log)
	Careful  bool // an ambiguous response ends the call, so that the caller can check the machine before a retry
	Look     bool // read-only user request: refused logins are rate-limited
	Follows  bool // belongs to the previous mutating call: no MinCommandInterval between them
	By       any  // the user request behind the call, which may retry a recently refused login; nil = internal
	Spare    *int // retry budget for "busy", shared between calls; nil = retry until the caller gives up

	bladeTurn
	due        int64 // shard time before which a call that has given up its turn is not sent again
	passesAt   int64 // shard time at which a background call goes ahead of the readings, 0 = it has no such turn
	next       *Call
	opening    *opening     // set if the call opens a serial line
	lost       bool         // a packet got no response, or an ambiguous one
	renewed    bool         // was outstanding when its session turned out to be gone
	handshakes byte         // number of restarted handshakes
	denied     error        // why the BMC denied it in an open session; other sessions are tried
	ended      bool         // owned by the shard's goroutine
	until      int64        // shard time at which its caller gives up, 0 = never
	retryEnd   int64        // shard time after which a busy BMC is not asked again, 0 = never
	putOffs    atomic.Int32 // "busy" answers so far, those of the calls that this one repeats included
	sent       atomic.Int32 // packets of the command, likewise
	sentBefore int32        // the part of sent that those calls have sent
	state      atomic.Uint32
	gone       atomic.Bool           // the caller has gone: no retransmission any more
	held       atomic.Pointer[error] // why the call is blocked, nil = it is not
	done       chan outcome
}

// outcome ends a call: data is the last answer without completion code.
type outcome struct {
	data    []byte
	err     error
	auth    bool
	refused *node.Refusal // the last refusal of the login, if that is the cause
	unknown bool
	unasked bool // nothing was sent
}

// failedWith returns the outcome of a call to this BMC that ends with an error.
func (r *record) failedWith(err error) outcome {
	return outcome{err: err, auth: denied(err), refused: r.refusalIn(err)}
}

// fenced reports whether the call needs a permit. An opening does (S14), but it may be repeated and delays no power command.
func (c *Call) fenced() bool { return c.Mutating || c.opening != nil }

func (c *Call) end(o outcome) {
	if c.ended {
		return
	}
	c.ended = true
	c.done <- o // capacity 1
}

// late is the error of a call whose caller has given up, with the reason why it was blocked.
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
