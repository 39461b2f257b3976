// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"
)

// SOLFault is a way in which a BMC's serial console misbehaves; "" = it does not.
type SOLFault string

// Faults of consoles. Does describes them.
const (
	SOLSilent    SOLFault = "silent"
	SOLSmall     SOLFault = "small"
	SOLZeroCount SOLFault = "zero-count"
	SOLStolen    SOLFault = "stolen"
	SOLReset     SOLFault = "reset"
	SOLHalfOpen  SOLFault = "half-open"
	SOLOrphan    SOLFault = "orphan"
	SOLDisabled  SOLFault = "disabled"
)

const solFaultAfter = 30 * time.Second

var solFaults = map[SOLFault]string{
	SOLSilent:    "ignores repeated packets and announces a theft, as OpenBMC does",
	SOLSmall:     "announces packets of 32 bytes, takes 8 characters of each and refuses the rest",
	SOLZeroCount: "acknowledges input with a count of 0",
	SOLStolen:    "gives the console to another session for a minute, 30 s after each activation",
	SOLReset:     "forgets all sessions 30 s after each activation",
	SOLHalfOpen:  "starts with a dead session on the console, whose timeout also ends the next console",
	SOLOrphan:    "keeps the console active after its session has ended",
	SOLDisabled:  "refuses to activate the console",
}

// SOLFaults lists them all.
func SOLFaults() []SOLFault { return slices.Sorted(maps.Keys(solFaults)) }

// Does says what a BMC with the fault does; "" = there is no such fault.
func (f SOLFault) Does() string { return solFaults[f] }

func (f SOLFault) valid() error {
	if f != "" && f.Does() == "" {
		return fmt.Errorf("sol-fault is %q: wanted one of %v, or \"\"", f, SOLFaults())
	}
	return nil
}

// strangerAddress is what Get Session Info shows for a made-up session. Nothing is sent there.
var strangerAddress = netip.MustParseAddrPort("127.0.0.99:40000")

// steal gives the payload to a made-up session, which has no keys and times out like any idle one.
func (l *serial) steal() {
	l.deactivate(nil)
	l.b.lastID++
	l.holder = &session{id: l.b.lastID << 1, stranger: true, priv: privAdmin, peer: strangerAddress, last: time.Now(), suite: &suites[0]}
	l.b.sessions = append(l.b.sessions, l.holder)
}

func (l *serial) armFault() {
	l.faultAt, l.stale = time.Time{}, nil
	if l.b.solFault == SOLHalfOpen {
		l.steal()
		l.stale, l.faultAt = l.holder, time.Now().Add(l.b.f.hurried(sessionIdle))
	}
}

// expire ends the payload of a session that has timed out, and lets a timed fault strike.
func (l *serial) expire(now time.Time) {
	b := l.b
	if l.holder != nil && b.find(l.holder.id) == nil && !b.keepsOrphans() {
		l.release()
	}
	if l.faultAt.IsZero() || now.Before(l.faultAt) {
		return
	}
	l.faultAt = time.Time{}
	switch {
	case b.solFault == SOLReset:
		b.reset()
	case b.solFault == SOLStolen:
		l.steal()
	case l.stale != nil && b.drop(l.stale.id):
		l.release()
	}
}

// reset forgets all sessions. The machine keeps running.
func (b *BMC) reset() {
	b.sessions = nil
	b.byPort = nil
	if b.serial != nil {
		b.serial.release()
	}
}
