// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"fmt"
	"sync"
	"time"

	"ferrite/bmc"
)

const (
	slowFailure = time.Second            // of the whole program's time; a quicker failure holds up nobody
	longestRest = 4 * time.Minute        // less than the default of power_failure_recovery_interval
	longTrial   = 5 * time.Second        // one that takes longer may hang, so it holds up only those who are blamed
	loginRest   = 2 * time.Second        // the first one after a failure that may be a refused login; a reboot waits that long
	trialPause  = 250 * time.Millisecond // between the looks of a suspect that waits for another's trial
)

// stalls keeps a bad device from using up the program that all devices share. A stall is a call that ends the process,
// fails slowly, or may have tried a wrong password. Each one begins a rest, and stallState says what becomes of the calls
// meanwhile. If the device answers for its other machines, only the one machine rests.
type stalls struct {
	mu         sync.Mutex   // guards below
	of         table[stall] // by device, and by machine
	successes  uint64       // of all calls
	trial      *machine     // of the open call that may end the process again; one at a time shows which is to blame
	trialBegan time.Time
}

// stall describes the last of some stalls in a row.
type stall struct {
	cause               bmc.Error
	fatal               bool // it has ended the process
	firstRest, lastRest time.Duration

	times     int
	at        time.Time
	machine   key
	successes uint64 // of the program until then
	blamed    bool   // the program has said so, or has worked for others between two stalls
}

// stallState says what becomes of the calls for a device or a machine during its rest. Afterwards they are made in every state.
// An answer that is no stall leads back to working, unless it is "unsupported".
type stallState int

const (
	// working has no rest. A stall makes it stalledOnce.
	working stallState = iota
	// stalledOnce has calls that wait, so that the others catch up. A second stall makes it atFault or, if nothing blames it, suspected.
	stalledOnce
	// suspected has ended the process each time, but the program may be broken for all devices. The power sync does not ask and does not
	// count that against the node, while operations still try. It is atFault after a stall that is blamed.
	suspected
	// atFault has calls that all fail unasked, and count against the node. Further stalls lengthen the rest for the power sync.
	atFault
)

func (s stall) state() stallState {
	switch {
	case s.times == 0:
		return working
	case s.times == 1:
		return stalledOnce
	case s.blamed:
		return atFault
	default:
		return suspected
	}
}

// restEnd doubles the rest only for the power sync. An operation must reach the device within its minute of retries.
func (s stall) restEnd(q request) time.Time {
	if q.isPoll {
		return s.at.Add(bmc.Backoff(s.firstRest, s.lastRest, s.times))
	}
	return s.at.Add(s.firstRest)
}

// Both keys include the login, so that a node without it cannot make another project's device rest (A6).
func (m *machine) deviceKey() key  { return m.loginKey() }
func (m *machine) machineKey() key { return keyOf(m.endpoint(), m.Username, m.Password, m.System) }

// admit returns how long a call must wait, or why it fails unasked. With neither, the caller must call release.
func (all *stalls) admit(q request) (time.Duration, *bmc.Error) {
	all.mu.Lock()
	defer all.mu.Unlock()
	device, own := all.of[q.deviceKey()], all.of[q.machineKey()]

	for _, s := range []stall{device, own} {
		until := s.restEnd(q)
		left, state := time.Until(until), s.state()
		switch {
		case left <= 0:
		case state == stalledOnce:
			return left, nil
		case state == atFault, state == suspected && q.isPoll:
			e := s.cause
			e.Err = fmt.Errorf("%w. It is tried again after %s", e.Err, clockTime(until))
			e.Unasked = state == suspected
			return 0, &e
		}
	}

	switch {
	case !device.fatal && !own.fatal: // it is not known to end the process, so it needs no trial
	case all.trial == nil:
		all.trial, all.trialBegan = q.machine, time.Now()
	case device.blamed, own.blamed, time.Since(all.trialBegan) < longTrial:
		return trialPause, nil
	}
	return 0, nil
}

// has reports whether the last call for a machine or its device was a stall.
func (all *stalls) has(m *machine) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.of[m.deviceKey()].state() != working || all.of[m.machineKey()].state() != working
}

func (all *stalls) release(m *machine) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.trial == m {
		all.trial = nil
	}
}

// clear notes an answer that was no stall.
func (all *stalls) clear(m *machine, succeeded bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	delete(all.of, m.deviceKey())
	delete(all.of, m.machineKey())
	if succeeded {
		all.successes++
	}
}

// add notes a stall, and reports whether it counts against the node.
func (all *stalls) add(m *machine, s stall) (blamed bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	s.machine = m.machineKey()
	device, own := all.of[m.deviceKey()], all.of[s.machine]

	neighboursAnswer := device.state() == working && own.state() != working
	noNeighbourTried := device.state() == stalledOnce && device.machine == s.machine
	if !neighboursAnswer && !noNeighbourTried {
		blamed = all.extend(m.deviceKey(), s)
	}
	return all.extend(s.machine, s) || blamed
}

func (all *stalls) extend(k key, s stall) (blamed bool) {
	last := all.of[k]
	othersWork := last.state() != working && all.successes > last.successes
	s.blamed = !s.fatal || othersWork || last.blamed
	s.times = last.times + 1
	s.successes = all.successes
	s.at = time.Now()
	all.of.put(k, s)
	return s.blamed
}
