// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"cmp"
	"slices"
	"time"
)

// Durations of the faults in power commands and the status queries after them. They are divided by Config.Hurry.
const (
	statusLag = 3 * time.Second
	onLag     = 8 * time.Second
	awayMost  = 2 * time.Minute
)

// trouble is the fault state after a power command.
type trouble struct {
	changed time.Time // when a command changed the machine's power
	away    time.Time // until then nothing is answered
	unheard bool      // the command itself gets no response either
	script  script
}

// hold is the delay of one coming chassis command.
type hold struct {
	command string
	delay   time.Duration // 0 = none is held
}

// HoldNext makes the BMC accept the next such command, "power on", "power off" or "soft off", over any protocol, and carry it out only after
// a delay. Later ones overtake it. A delay of 0 ends the wait for that command.
func (b *BMC) HoldNext(command string, delay time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.held = hold{command, delay}
}

// putsOff delays a chassis control if it is the one to hold.
func (b *BMC) putsOff(action byte) bool {
	h := b.held
	if h.delay == 0 || int(action) != slices.Index(controlNames, h.command) {
		return false
	}

	b.held = hold{}
	b.report(Commanded, HeldCommand+h.command)
	time.AfterFunc(h.delay, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.carryOut([]byte{action})
	})
	return true
}

// HeldCommand begins the detail of the event Commanded for a command that HoldNext has put off.
const HeldCommand = "a held "

// hurried is how long a fault lasts.
func (f *Fleet) hurried(d time.Duration) time.Duration {
	return time.Duration(float64(d) / cmp.Or(f.cfg.Hurry, 1))
}

// changedWithin reports whether a command has changed the machine's power less than d ago.
func (b *BMC) changedWithin(d time.Duration) bool {
	return time.Since(b.trouble.changed) < b.f.hurried(d)
}

// isAway reports whether the BMC is silent for a while.
func (b *BMC) isAway() bool { return pending(b.trouble.away) || pending(b.backAt) }

// any picks one of the completion codes by the seed.
func (b *BMC) any(codes ...byte) byte { return codes[b.f.rnd.Intn(len(codes))] }

// statusCode is the completion code of Get Chassis Status.
func (b *BMC) statusCode() byte {
	if b.fault == StatusErrors && b.changedWithin(statusLag) {
		return b.any(0xff, ccState, 0xce)
	}
	return ok
}

// command runs Chassis Control with the BMC's fault applied.
func (b *BMC) command(s *session, d []byte) byte {
	was := b.power
	switch {
	case len(d) != 1 || s.priv < privOperator:
	case b.fault == StrictOff && d[0] == 0 && !was:
		return ccState
	case b.fault == LateOn && d[0] == 1 && !was && b.changedWithin(onLag):
		return b.any(ccState, ccDisabled)
	case b.fault == DeafOn && d[0] == 1 && !was && b.changedWithin(onLag):
		return ok
	}
	cc := b.control(s, d)
	if b.power != was {
		b.trouble.changed = time.Now()
	}
	if cc != ok {
		return cc
	}
	switch b.fault {
	case Vague:
		return b.any(0xce, 0xc3)
	case Away:
		b.trouble.away = time.Now().Add(b.f.hurried(time.Duration(b.f.rnd.Int63n(int64(awayMost)))))
		b.trouble.unheard = b.f.rnd.Intn(2) == 0
	default:
	}
	return ok
}
