// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"
	"unique"

	"ferrite/actors/internal/latency"
	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/rules"
)

// entry is a node in the sweep. Each part names its owner.
type entry struct {
	s    *Sweep
	uuid string

	want    expected
	seen    observed
	reading reading
	pace    pace
	sched   schedule
	net     location
	handle  handle
}

// A node's mode says what the sweep does with it.
const (
	modeSkip    uint32 = iota // it is excluded, in maintenance or reserved (spec power.md section 4 row 4)
	modeSync                  // its readings are compared with the record
	modeRecover               // it has fault "power failure", and waits for its BMC to answer again
)

// expected is the node's record as its actor committed it last. It is packed in atomics, so that the driver's goroutine judges an
// answer without a lock, a message or an allocation (P1).
type expected struct {
	power   atomic.Uint64 // see stateBits
	rev     atomic.Uint64
	refused atomic.Int64 // Unix nanoseconds of the last refused login; 0 = none
	times   atomic.Pointer[latency.Times]
	mode    atomic.Uint32
	fails   atomic.Uint32 // failures that the record counts
	health  atomic.Uint32 // index into healthValues
	virtual atomic.Bool   // the driver has no machine: its power is the recorded one
	ipmi    atomic.Bool   // its readings count against the rates of IPMI

	earlyUntil atomic.Uint32 // the Unix second until which its power failure is new; 0 = it has none

	machine atomic.Pointer[node.KnownMachine]
}

// observed is what the BMC has reported.
type observed struct {
	confirmed atomic.Int64                // Unix nanoseconds of the last answer that matched; 0 = none
	heard     atomic.Int64                // the same of any power state; until the first, minus the time since which one is due
	sensors   atomic.Pointer[node.Health] // from the latest sensor reading; nil = none
	health    atomic.Uint32               // index into healthValues
	signs     atomic.Uint32               // health.Signs of the last answer
	expiry    atomic.Uint32               // health.Expiry of the last answer
	failure   atomic.Uint32               // health.Contact of the last reading if it has failed, with maybeLoginBit; else 0
	hints     atomic.Uint32               // counts the events that it has reported
	watch     atomic.Uint32               // one of the values below
}

// How closely a machine has been watched since it was last seen as recorded. Each value implies those before it, but the first.
const (
	afterGap uint32 = iota // a reading has failed or stalled since, or there was none (P11)
	followed               // none has
	watched                // nor has it had a maintenance or an operation, other than a correction (P14)
	seenOff                // and a reading since the last match or correction has found it off
)

// awaitFirst restarts the wait for the first answer, unless that has come.
func (o *observed) awaitFirst(now time.Time) {
	if was := o.heard.Load(); was <= 0 {
		o.heard.CompareAndSwap(was, -now.UnixNano())
	}
}

// awaitedSince returns when that wait began, if it goes on.
func (o *observed) awaitedSince() (since time.Time, waits bool) {
	heard := o.heard.Load()
	return time.Unix(0, -heard), heard < 0 && o.confirmed.Load() == 0
}

// The parts of expected.power.
const (
	stateBits   = 0xff    // an index into powerStates
	cleanBit    = 1 << 8  // the rules would commit nothing for a reading that matches the record (P1)
	owedBit     = 1 << 9  // a failed request may have left the machine off, although its record says on (P11)
	provesBit   = 1 << 10 // the next login belongs to a password that a change has left unproven (S26)
	lacksMACBit = 1 << 11 // the BMC is yet to be asked for its MAC address (I1)
	expiryShift = 12      // the other bits are the Unix second at which cleanBit ends; 0 = never
)

var (
	powerStates  = []node.PowerState{node.PowerUnknown, node.PowerOn, node.PowerOff, node.PowerError}
	healthValues = []string{"", "OK", "Warning", "Critical"}
)

func powerCode(p node.PowerState) uint64 { return uint64(max(0, slices.Index(powerStates, p))) }

func healthCode(h string) uint32 { return uint32(max(0, slices.Index(healthValues, h))) }

func (e *entry) mode() uint32 { return e.want.mode.Load() }

// expectedPower returns the recorded state, with cleanBit if that holds now.
func (e *entry) expectedPower() uint64 {
	power := e.want.power.Load()
	if expiry := int64(power >> expiryShift); expiry != 0 && e.s.cfg.Clock().Unix() >= expiry {
		return power & stateBits
	}
	return power & (stateBits | cleanBit)
}

// synced reports whether the node's power is read from a BMC and compared.
func (e *entry) synced() bool { return e.mode() == modeSync && !e.want.virtual.Load() }

// lastAnswer returns when the sweep or an operation has last read the machine's power, in Unix nanoseconds; 0 = never.
func (e *entry) lastAnswer() int64 { return max(e.seen.heard.Load(), e.seen.confirmed.Load()) }

// update applies a committed record to all parts of the entry. Only the node's actor calls it.
func (e *entry) update(n *node.Node) {
	s, settings := e.s, e.s.settings.Load()
	disabled := settings.Policy.Off(n, "power") != ""
	mode := modeSkip
	switch {
	case disabled:
	case node.Recovering(n) && settings.Recovery > 0:
		mode = modeRecover
	case takesReadings(n) && settings.Interval > 0:
		mode = modeSync
	}
	oldMode, oldPower, first := e.mode(), e.want.power.Load()&stateBits, e.want.rev.Load() == 0
	e.locate(n)
	e.noteFault(n)
	if (mode == modeRecover) != (oldMode == modeRecover) {
		e.pace.differs.Store(false)
	}
	forgiven := mode == modeSync && n.SyncFails == 0 && e.pace.missed.Swap(0) != 0
	if mode == modeSync && oldMode != modeSync {
		e.seen.awaitFirst(time.Now())
	}
	if n.Maintenance && n.Fault != node.FaultPower { // anybody may switch the machine off by hand meanwhile
		e.seen.watch.Store(followed)
	}
	if n.Intent != nil && n.Intent.Sync {
		e.seen.watch.CompareAndSwap(seenOff, watched)
	} else if mode != modeSync {
		e.seen.watch.CompareAndSwap(watched, followed)
		e.seen.watch.CompareAndSwap(seenOff, followed)
	}
	counted := e.want.refused.Load()
	e.expect(n, mode, settings.Policy)
	newCount := e.want.refused.Load() != counted || n.Refused != nil && oldMode == modeSkip
	if !first && oldPower != powerCode(n.PowerState) {
		if n.PowerState == node.PowerOn || n.PowerState == node.PowerOff { // the state was read before it was written
			e.seen.confirmed.Store(time.Now().UnixNano())
			e.seen.watch.Store(followed)
		}
		e.readSooner()
	} else if forgiven {
		e.reschedule() // its turn may be far away
	}
	e.checkAfterLostConsole(n)
	e.countInSubnet(e.synced() && n.LoggedIn(), first) // A6
	switch {                                           // the next reading in the old mode may be far away
	case oldMode == modeRecover && mode == modeSync:
		s.returnToPhase(e)
	case !first && oldMode != modeRecover && mode == modeRecover:
		e.reschedule()
	case mode == modeRecover && counted != 0 && n.Refused == nil: // another login has worked
		e.hint()
	}
	if d := s.cfg.Drivers[n.Interfaces["power"]]; d != nil && !disabled {
		e.want.virtual.Store(d.Caps.Recorded)
		e.want.ipmi.Store(s.cfg.Skills.Of(n, "power").Protocol == "")
		if d.Poller != nil && !d.Caps.Recorded && mode != modeSkip {
			e.prepare(d.Poller, n, newCount)
		}
	}
}

// expect stores what readings are compared with. The mode comes last, because a reading looks at it first.
func (e *entry) expect(n *node.Node, mode uint32, policy *node.Policy) {
	power, refused := powerCode(n.PowerState), int64(0)
	if n.Refused != nil {
		refused = n.Refused.At.UnixNano()
	}
	if n.Overdue != nil && n.Overdue.State == node.PowerOn && n.PowerState == node.PowerOn {
		power |= owedBit
	}

	awaitsVerification := n.ProvisionState == node.Enroll && !n.Maintenance && policy.Off(n, "power") == ""
	if n.TriesKeptPassword() && (mode != modeSkip || awaitsVerification) {
		power |= provesBit
	} else if mode == modeSync && !e.net.host.Load().addressChanged() {
		switch from, needed := rules.NeedsMatch(policy, n, e.s.cfg.Shared(n)); {
		case !needed:
			power |= cleanBit
		case !from.IsZero():
			power |= cleanBit | uint64(from.Unix())<<expiryShift
		}
	}
	if n.Machine.Copy().MAC == "" && e.s.cfg.NeedsMAC != nil && e.s.cfg.NeedsMAC(n) {
		power |= lacksMACBit
	}

	e.want.times.Store(e.s.cfg.Latency.For(n))
	e.want.refused.Store(refused)
	e.want.machine.Store(n.Machine)
	e.want.health.Store(healthCode(n.Health))
	e.want.power.Store(power)
	e.want.fails.Store(uint32(n.SyncFails))
	e.want.rev.Store(uint64(n.Rev))
	e.want.mode.Store(mode)
}

// handle is the node's registration with its driver, and what that was made from.
type handle struct {
	mu     sync.Mutex // guards the fields below
	open   bmc.Handle // nil = driver_info cannot be used
	info   map[string]any
	vendor string                // says which quirks the BMC has
	power  unique.Handle[string] // the name of the interface, in half the room of a string
	closed bool
}

// prepare makes the handle, and makes it again when the node's BMC or its count of refused logins has changed (S28).
func (e *entry) prepare(p bmc.Poller, n *node.Node, newCount bool) {
	h := &e.handle
	vendor, _ := n.Properties["vendor"].(string)
	power := unique.Make(n.Interfaces["power"])
	h.mu.Lock()
	defer h.mu.Unlock()

	sameDriver := h.vendor == vendor && h.power == power
	sameBMC := h.open != nil && sameDriver && reflect.DeepEqual(h.info, n.DriverInfo)
	if h.closed || sameBMC && !newCount {
		return
	}

	fresh, err := p.Prepare(n)
	if h.open != nil && !sameBMC { // it may be another machine now
		e.seen.health.Store(0)
		e.seen.signs.Store(0)
		e.seen.expiry.Store(0)
		e.seen.sensors.Store(nil)
	}
	if h.open != nil {
		h.open.Close()
	}
	h.open, h.info, h.vendor, h.power = nil, n.DriverInfo, vendor, power
	if err == nil {
		h.open = fresh
	}
}

// usable reports whether the node has a BMC that can be asked.
func (h *handle) usable() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.open != nil
}

// release stops the readings and closes the handle for good.
func (e *entry) release() {
	e.want.mode.Store(modeSkip)
	e.handle.mu.Lock()
	defer e.handle.mu.Unlock()
	if e.handle.open != nil {
		e.handle.open.Close()
	}
	e.handle.open, e.handle.closed = nil, true
}
