// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"fmt"

	"ferrite/bmc/ipmi/rmcp"
)

// A blade's commands use the record, the session and the turn of the BMC that bridges to it. This file follows one such command
// from the packet to the answer; bladeturns.go decides which one is next.

// bridge is the state of a BMC that has been asked about a blade. All logins at the BMC share it, since they take turns.
type bridge struct {
	seqs    sequences
	retried bool // of background calls and repeated tries, the latter had the last turn
	bridgeJob
}

// bridgeJob is the state of the running job.
type bridgeJob struct {
	via      rmcp.Route // zero = the job is for the BMC itself
	misses   uint8      // tries that the blade has not answered
	why      error      // the last of them failed; nil = by a timeout
	asked    uint64     // bit k: the job has sent its request under rqSeq k, in this session and turn
	newest   byte       // the last of those
	accepted bool       // the BMC has reacted to the newest try, so the session lives
	checking bool       // the outstanding command finds out whether it does
}

// errSilentBlade is the error of a blade that does not answer, behind a BMC that does.
var errSilentBlade = errors.New("the blade does not answer")

// bladeError is a failure behind a BMC that has answered.
type bladeError struct {
	via rmcp.Route
	err error
}

func (e bladeError) Error() string { return fmt.Sprintf("%s: %s", e.via, e.err) }
func (e bladeError) Unwrap() error { return e.err }

// reached reports whether an error concerns only a blade.
func reached(err error) bool { _, ok := errors.AsType[bladeError](err); return ok }

// attachBridge gives the record the bridge of its BMC. It makes one if the request is the first for a blade.
func (sh *shard) attachBridge(r *record, via rmcp.Route) {
	for k := range r.siblings() {
		r.bridge = k.bridge
		if r.bridge != nil {
			return
		}
	}
	if !via.Bridged() {
		return
	}
	// A random start, because the BMC may still hold an answer for the conductor that was here before.
	r.bridge = &bridge{seqs: sequences{unit: sh.cfg.Timeouts[0], last: byte(sh.rng.UintN(rqSeqs))}}
	if r.sess != nil {
		r.bridge.seqs.answered(r.sess.RqSeq, sh.now)
	}
	for k := range r.siblings() {
		k.bridge = r.bridge
	}
}

// forBlade reports whether the record's job is for a blade.
func (r *record) forBlade() bool {
	return r.bridge != nil && r.bridge.via.Bridged() && !r.has(flagClosing)
}

// relaying reports whether the outstanding command is for a blade.
func (r *record) relaying() bool { return r.forBlade() && !r.has(flagPriv) }

// number returns the rqSeq of a new try.
func (b *bridge) number(now int64) byte {
	b.newest, b.accepted, b.why = b.seqs.take(now), false, nil
	b.asked |= 1 << b.newest
	return b.newest
}

// opened notes a new session. The rests of the sequence numbers go on.
func (b *bridge) opened() {
	b.seqs.sessionEnded()
	b.asked, b.checking = 0, false
}

// bridgePacket handles a message from a BMC that bridges.
func (sh *shard) bridgePacket(r *record, msg []byte) rmcp.Reason {
	b := r.bridge
	r.lastUse, r.fails = sh.now, 0
	if r.stage != exchanging {
		return rmcp.DropLate
	}
	if r.forBlade() {
		netfn, cmd := r.job()
		if p, progress := b.via.ParseReply(msg, netfn, cmd); progress != rmcp.Unrelated && b.asked>>p.RqSeq&1 == 1 {
			sh.dropped.clear(r.Addr)
			sh.progressed(r, p, progress)
			return rmcp.Accepted
		}
	}
	p, ok := rmcp.ParseReply(msg, true)
	if !ok || r.relaying() || !r.awaits(p) {
		return rmcp.DropLate
	}
	sh.dropped.clear(r.Addr)
	if b.checking && !r.has(flagClosing) {
		sh.nextTry(r)
		return rmcp.Accepted
	}
	if !r.has(flagPriv|flagClosing) && r.try == 1 {
		b.seqs.answered(p.RqSeq, sh.now)
	}
	sh.replied(r, p)
	return rmcp.Accepted
}

// progressed handles news of one of the job's tries. The answer to any of them will do; the rest counts only for the newest.
func (sh *shard) progressed(r *record, p rmcp.Reply, progress rmcp.Progress) {
	b := r.bridge
	switch {
	case progress == rmcp.Answered:
		b.seqs.answered(p.RqSeq, sh.now)
		r.flags &^= flagPriv
		b.checking = false
		sh.replied(r, p)
	case p.RqSeq != b.newest:
	case progress == rmcp.Stopped:
		sh.stoppedOnTheWay(r, rmcp.BridgeError(p.Code))
	default:
		b.accepted = true
	}
}

// stoppedOnTheWay handles a Send Message that has failed.
func (sh *shard) stoppedOnTheWay(r *record, code rmcp.BridgeError) {
	b, c := r.bridge, r.cur
	b.seqs.answered(b.newest, sh.now)
	if c != nil && code.Vague() {
		c.lost = true
	}
	switch once := c != nil && c.Once; {
	case code.Busy() && c != nil && c.pauses():
		sh.putOff(r, code, false)
	case once || !code.Busy() && !code.Vague():
		sh.fail(r, code)
	case !b.checking: // it counts as a try without an answer, after a moment for the bus
		b.accepted, b.why = true, code
		sh.wheel.set(r, sh.now, sh.within(c, sh.jittered(sh.cfg.BusyDelay/4)))
	}
}

// missed handles a try that the blade has not answered. If the BMC has not reacted either, it is asked something itself: the session may
// be gone, or the BMC may be one that says nothing until it has the blade's answer.
func (sh *shard) missed(r *record) {
	b, c := r.bridge, r.cur
	if c != nil && b.why == nil {
		c.lost = true
	}
	b.misses = min(b.misses+1, mostMisses)
	switch {
	case c != nil && sh.over(c):
		sh.endJob(r, withdrawn(c))
	case c != nil && c.Once: // S12
		if !b.accepted {
			sh.closeSession(r)
		}
		sh.fail(r, bladeError{b.via, errSentOnce})
	case b.accepted:
		sh.nextTry(r)
	default:
		b.checking = true
		r.flags |= flagPriv
		r.sess.RqSeq, r.try = (r.sess.RqSeq+1)%rqSeqs, 0
		sh.transmit(r)
	}
}

// nextTry continues a job whose blade has not answered, in a session that lives. Other jobs go first.
func (sh *shard) nextTry(r *record) {
	b, c := r.bridge, r.cur
	b.checking = false
	why := bladeError{b.via, b.why}
	if b.why == nil {
		why.err = fmt.Errorf("%w, though its chassis controller does: check the blade, and the addresses in driver_info", errSilentBlade)
	}
	if c != nil {
		c.held.Store(new(error(why)))
	}
	switch {
	case int(b.misses) < sh.tries(r) && r.wanted():
		sh.yield(r, 0)
	case int(b.misses) < sh.tries(r):
		sh.stats.retransmits.Add(1)
		sh.command(r)
	case c != nil && c.Slow:
		sh.fail(r, Unheard{why})
	case c != nil && !c.Mutating && c.Spare == nil: // it goes on until its caller gives up, as it would for a BMC
		sh.yield(r, sh.jittered(sh.patience()))
	default:
		sh.fail(r, why)
	}
}

// named adds the blade to the error with which it, or a controller on the way, has answered.
func (r *record) named(err error) error {
	if !r.forBlade() || reached(err) || !errors.Is(err, rmcp.ErrAnswered) {
		return err
	}
	return bladeError{r.bridge.via, err}
}
