// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"errors"
	"net/netip"
	"sync/atomic"
	"time"

	"ferrite/actors/internal/latency"
	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// reading is the poll in flight. The goroutine that set busy owns the other fields, and passes them on to the driver's with Poll.
type reading struct {
	busy   atomic.Bool
	took   int32 // milliseconds of the reading before
	handle bmc.Handle
	request
}

// request is what is known of a reading when it begins.
type request struct {
	rev       node.Rev // of the expected record
	began     time.Time
	lostTurns uint32        // consecutive failures of regular readings; a result includes its own
	extra     bool          // it comes between two turns, so its failure uses up no retry
	question  node.Question // from what the answer shows of the machine
	foreign   bool          // the answer may be another machine's
}

// result is a finished reading. It is a copy, because the next reading may begin while this one is judged.
type result struct {
	request
	mode  uint32
	named bool       // the BMC is given by host name
	addr  netip.Addr // what that name resolved to; zero = nothing
}

// errNoHandle is the answer to a reading of a node without usable driver_info.
var errNoHandle = errors.New("driver_info cannot be used: see validate")

// poll begins a reading unless the node takes none now, and reports whether it did.
func (e *entry) poll(extra bool) bool {
	if e.want.power.Load()&provesBit != 0 {
		e.pace.hinted.Store(false)
		e.seen.failure.Store(uint32(health.RefusesLogin))
		e.report(node.ProvePassword{})
		return false
	}
	if skip := e.mode() == modeSkip; skip || e.want.virtual.Load() {
		e.pace.hinted.Store(false)
		e.identifyUnread()
		if power := e.expectedPower(); !skip && power&cleanBit == 0 {
			e.report(node.SyncSample{Rev: node.Rev(e.want.rev.Load()), State: powerStates[power]})
		}
		return false
	}
	r := &e.reading
	if !r.busy.CompareAndSwap(false, true) {
		return false
	}
	e.pace.hinted.Store(false)
	r.rev, r.extra = node.Rev(e.want.rev.Load()), extra
	e.handle.mu.Lock()
	h := e.handle.open
	e.handle.mu.Unlock()
	r.began, r.handle = time.Now(), h
	r.question, r.foreign = 0, false
	e.s.inFlight.Add(1)
	e.s.polls.Add(1)
	if h == nil {
		e.PowerPolled(node.PowerUnknown, errNoHandle)
	} else {
		h.Poll(e)
	}
	return true
}

// HealthPolled implements bmc.HealthSink.
func (e *entry) HealthPolled(health string) { e.seen.health.Store(healthCode(health)) }

// PowerPolled implements bmc.Sink. It judges one answer in the driver's goroutine (P1, P3).
func (e *entry) PowerPolled(state node.PowerState, err error) {
	var r result
	now := time.Now()
	e.noteStall(now)
	e.finish(&r, err)
	defer e.s.countAnswer()
	e.want.times.Load().Observe(latency.Status, err, now.Sub(r.began))
	if err != nil {
		e.failed(&r, err)
		return
	}
	if r.named && r.mode != modeSkip {
		e.resolved(r.addr) // first, because a new address makes the record differ
	}
	e.seen.heard.Store(now.UnixNano())
	if e.failure().Failed() {
		e.seen.failure.Store(0)
	}
	e.paceAfterAnswer()
	current := r.mode == modeSync && uint64(r.rev) == e.want.rev.Load()
	matches := current && e.expectedPower() == powerCode(state)|cleanBit
	e.identify(&r, matches)
	switch {
	case r.foreign:
		e.net.observe(true)
	case matches:
		e.matched(r.rev, now)
	default:
		e.differed(&r, state)
	}
}

// stallTime is how much longer than the one before a reading takes if its BMC was away meanwhile.
const stallTime = 10 * time.Second

// noteStall notices an outage that fails no reading, because the driver has waited for its end (P11).
func (e *entry) noteStall(now time.Time) {
	took := now.Sub(e.reading.began)
	before := time.Duration(e.reading.took) * time.Millisecond
	if took-before >= stallTime {
		e.seen.watch.Store(afterGap)
	}
	e.reading.took = int32(took.Milliseconds())
}

// finish copies the reading into r, and then allows the next one to begin.
func (e *entry) finish(r *result, err error) {
	if err == nil {
		e.reading.lostTurns = 0
	} else if !e.reading.extra && !skipped(err) {
		e.reading.lostTurns++
	}
	r.request, r.mode = e.reading.request, e.mode()
	if e.net.host.Load() != nil {
		if h, ok := e.reading.handle.(bmc.Named); ok {
			r.named, r.addr = true, h.Address()
		}
	}
	e.reading.busy.Store(false)
	if e.pace.hinted.Load() { // a hint arrived meanwhile, and this reading may predate its event
		e.reschedule()
	}
}

// matched confirms the recorded power state. It reports a changed health; a driver that reads none clears a value that would go stale.
func (e *entry) matched(rev node.Rev, now time.Time) {
	e.s.matches.Add(1)
	if health := e.seen.health.Load(); health != e.want.health.Load() {
		e.report(node.HealthSample{Rev: rev, Health: healthValues[health]})
	}
	e.seen.confirmed.Store(now.UnixNano())
	if e.seen.watch.Load() != watched {
		e.seen.watch.Store(watched)
	}
	if e.pace.differs.Load() {
		e.pace.differs.Store(false)
	}
	if e.net.silent.Load() {
		e.net.observe(true)
	}
}

// differed reports an answer that needs a decision. It does so in a frozen subnet too, where only silence is ignored.
func (e *entry) differed(r *result, state node.PowerState) {
	e.net.observe(true)
	e.s.samples.Add(1)
	switch {
	case r.mode == modeSync:
		if e.want.power.Load()&stateBits != powerCode(state) && e.pace.differs.CompareAndSwap(false, true) {
			e.readSooner()
		}
		sample := node.SyncSample{Rev: r.rev, State: state, AfterGap: e.seen.watch.Load() == afterGap}
		if state == node.PowerOff && e.seen.watch.Load() >= watched {
			sample.Watched = true
			sample.NewlyOff = e.seen.watch.CompareAndSwap(watched, seenOff)
		}
		if r.named {
			sample.Address = r.addr.String()
		}
		e.report(sample)
	case r.mode == modeRecover && (state == node.PowerOn || state == node.PowerOff):
		e.pace.missed.Store(0)
		e.report(node.RecoverySample{Rev: r.rev, State: state, NewlyOff: e.noteRecovery(state)})
	}
}

// failed reports a failure if it counts against the node's retries. Otherwise it reports only a refused login that the record lacks.
func (e *entry) failed(r *result, err error) {
	e.s.failures.Add(1)
	e.seen.watch.Store(afterGap)
	var refusal *node.Refusal
	if b, ok := errors.AsType[*bmc.Error](err); ok && b.Refused != nil && b.Refused.At.UnixNano() != e.want.refused.Load() {
		refusal = b.Refused
	}
	e.paceAfterFailure(r.mode, skipped(err))
	namesCause := !skipped(err) || bmc.Denied(err) || !e.failure().Failed() // a machine that is not read is a problem, whatever the cause
	if r.mode != modeSkip && namesCause {
		e.noteFailure(err)
	}

	regular := r.mode == modeSync && !r.extra
	switch {
	case r.mode == modeSkip: // the node was released meanwhile, as at shutdown, which says nothing about the network
		return
	case skipped(err):
	case e.blamesNetwork(r, err), regular && e.lastRetry() && e.mayBeOutage(r, err):
		e.s.frozen.Add(1)
	case regular:
		e.report(node.SyncSample{Rev: r.rev, Err: e.describe(err), Failed: true, Refused: refusal})
		return
	}
	if refusal != nil {
		e.report(node.LoginRefused{Rev: r.rev, Refused: refusal})
	}
}

// lastRetry reports whether the next failure sends the node to maintenance.
func (e *entry) lastRetry() bool {
	return int(e.want.fails.Load()) >= e.s.settings.Load().Policy.MaxRetries
}

// skipped reports whether an error says nothing about the machine, because the BMC is in backoff and nothing was sent. A finally
// refused login does count against the retries of the power sync: the machine's power will be unreadable for hours.
func skipped(err error) bool {
	b, ok := errors.AsType[*bmc.Error](err)
	return ok && b.Unasked && (!b.Auth || b.Refused == nil || b.Refused.Times < node.MaxRefusals)
}
