// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/bmc/ipmi/sol"
)

// A serial line is opened by a call on the BMC's record, so it takes the BMC's turn and obeys the rates and the lockout rules.
// When the payload is active, the line takes the session away and the record logs in again for its next job, from another
// port.

// SOLActivate names the opening of a line in errors.
const SOLActivate = "sol activate"

// openTries is how often an opening starts over when the BMC does not answer. Each try gives up early, so that other work gets its turn.
const openTries = 3

var errCrowded = fmt.Errorf("%w for a console: power management needs the last one", bmc.ErrNoSlot)

// ErrBladeConsole refuses a line to a blade. Only commands can be bridged, not the characters of a console.
var ErrBladeConsole = errors.New("a blade behind ipmi_bridging has no serial console, because Serial over LAN would reach that of its chassis controller: use the console of the chassis' own tools")

// opening is the state of a call that opens a line.
type opening struct {
	sol.Activation
	line      *line
	sentAt    int64 // shard time of the last packet
	roundTrip time.Duration
}

// OpenLine opens the serial line of a BMC as bmc.Serial describes. It uses only as.Permit, as.Known, as.For and as.By.
func (e *Engine) OpenLine(ctx context.Context, k BMC, as *Call, sink bmc.LineSink, force bool) (bmc.Line, error) {
	if k.Route.Bridged() {
		return nil, &bmc.Error{By: Protocol, Command: SOLActivate, Address: k.Addr.String(), Err: ErrBladeConsole}
	}
	ctx, cancel := e.limited(ctx)
	defer cancel()
	sh, err := e.shard(k.Addr)
	if err != nil {
		return nil, &bmc.Error{By: Protocol, Command: SOLActivate, Address: k.Addr.String(), Err: err}
	}
	sh.awaitRelease(ctx, k)
	l := &line{sh: sh, addr: k.Addr, sink: sink, released: make(chan struct{})}
	spare := MostBusy
	for try := 1; ; try++ {
		o := &opening{line: l, Activation: sol.Activation{Force: force, Quirks: k.Login.Value().Quirks}}
		c := &Call{Request: o.Request(), Permit: as.Permit, Known: as.Known, For: as.For, By: as.By, Priv: rmcp.PrivOperator, Slow: true, Spare: &spare, opening: o}
		if _, err = e.once(ctx, SOLActivate, k, c); err == nil {
			return l, nil
		}
		if retry := errors.Is(err, errNoAnswer) && try < openTries || e.later(ctx, err, c, try); !retry {
			l.Close() // the answer may still arrive
			return nil, err
		}
	}
}

// awaitRelease waits for a closing line of the BMC, whose Deactivate Payload must not hit the new one.
func (sh *shard) awaitRelease(ctx context.Context, k BMC) {
	if old := sh.lineAt(k.Addr); old != nil && old.ended.Load() {
		select {
		case <-old.released:
		case <-sh.ended:
		case <-ctx.Done():
		}
	}
}

// activating handles the response to a command that opens a line.
func (sh *shard) activating(r *record, p rmcp.Reply) {
	c, o := r.cur, r.cur.opening
	o.roundTrip = max(o.roundTrip, time.Duration(sh.now-o.sentAt))
	if sh.lineAt(r.Addr) == nil {
		o.Previous = r.lineSession
		o.Abandoned = sh.abandoned[r.Addr]
	}
	switch done, err := o.Reply(p, r.sess.BMC); {
	case err != nil:
		sh.fail(r, err)
	case done:
		sh.startLine(r, o)
		sh.endJob(r, outcome{})
	default:
		c.Request = o.Request()
		sh.command(r)
	}
}

// startLine moves the record's session to the line.
func (sh *shard) startLine(r *record, o *opening) {
	if old := sh.lineAt(r.Addr); old != nil {
		old.fail("another session took the line")
	}
	l := o.line
	l.port = r.port
	delete(sh.abandoned, r.Addr)
	l.sess, r.lineSession, r.sess = r.sess, r.sess.BMC, nil
	l.conn = sol.NewConn(l, &l.input, sol.Params{
		Session: l.sess.BMC, Size: o.Size, Quirks: o.Quirks, RoundTrip: o.roundTrip,
		Keepalive: sh.jittered(sh.cfg.LineKeepalive), Timeout: sh.cfg.Timeouts[0],
	}, time.Duration(sh.now))
	sh.addLine(l)
	l.tick()
}

// yieldLine closes the console of a BMC whose session table is full, because power management goes first. It reports whether
// the record's job will try again.
func (sh *shard) yieldLine(r *record) bool {
	l := sh.lineAt(r.Addr)
	if l == nil || r.cur != nil && r.cur.Slow && r.polls == nil && !r.awaited() {
		return false
	}
	l.fail(errCrowded.Error())
	r.stage, r.crowdedTill = awaitingClose, sh.now+int64(sh.cfg.SlotBackOff)
	sh.wheel.set(r, sh.now, sh.within(r.cur, closeWait))
	return true
}
