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
// fails slowly, or may have tried a wrong password. After one, the device's calls wait, so that the others catch up. After
// a second, they fail unasked during a rest. If the device answers for its other machines, only the one machine rests.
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
		switch left := time.Until(until); {
		case left <= 0:
		case s.times == 1:
			return left, nil
		case s.blamed || q.isPoll:
			e := s.cause
			e.Err = fmt.Errorf("%w. It is tried again after %s", e.Err, clockTime(until))
			e.Unasked = !s.blamed
			return 0, &e
		}
	}

	switch {
	case !device.fatal && !own.fatal:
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
	return all.of[m.deviceKey()].times+all.of[m.machineKey()].times > 0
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

	neighboursAnswer := device.times == 0 && own.times > 0
	noNeighbourTried := device.times == 1 && device.machine == s.machine
	if !neighboursAnswer && !noNeighbourTried {
		blamed = all.extend(m.deviceKey(), s)
	}
	return all.extend(s.machine, s) || blamed
}

func (all *stalls) extend(k key, s stall) (blamed bool) {
	last := all.of[k]
	othersWork := last.times > 0 && all.successes > last.successes
	s.blamed = !s.fatal || othersWork || last.blamed
	s.times = last.times + 1
	s.successes = all.successes
	s.at = time.Now()
	all.of.put(k, s)
	return s.blamed
}
