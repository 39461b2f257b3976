// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// What BMCs with faults around power commands do: the command of a machine that is on or off, its completion codes (none = it may
// go unanswered), what becomes of the machine, and the answers to Get Chassis Status at once and later.
func TestPowerFaults(t *testing.T) {
	odd := []byte{0xff, 0xd5, 0xce}
	for _, x := range []struct {
		fault  Fault
		on     bool
		data   byte
		codes  []byte
		want   bool
		status []byte
		later  time.Duration
	}{
		{fault: StatusErrors, on: true, data: 0, codes: []byte{0}, status: odd, later: statusLag},
		{fault: StatusErrors, data: 1, codes: []byte{0}, want: true, status: odd, later: statusLag},
		{fault: StatusErrors, on: true, data: 1, codes: []byte{0}, want: true, status: []byte{0}},
		{fault: StrictOff, on: true, data: 0, codes: []byte{0}, status: []byte{0}},
		{fault: StrictOff, data: 0, codes: []byte{0xd5}, status: []byte{0}},
		{fault: StrictOff, data: 1, codes: []byte{0}, want: true, status: []byte{0}},
		{fault: Vague, on: true, data: 0, codes: []byte{0xce, 0xc3}, status: []byte{0}},
		{fault: Vague, data: 1, codes: []byte{0xce, 0xc3}, want: true, status: []byte{0}},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newConsole(t, fleet(t, nil), 0, 17).login().admin()
			b := c.f.BMC(0)
			b.SetPower(x.on)
			_ = b.SetFault(x.fault)
			if cc, _ := c.run(0, 2, x.data); !slices.Contains(x.codes, cc) || b.Power() != x.want {
				t.Errorf("%s: control %d of a machine that is on: %v: code %#x, then on: %v; wanted one of %#x, and %v", x.fault, x.data, x.on, cc, b.Power(), x.codes, x.want)
			}
			if cc, _ := c.run(0, 1); !slices.Contains(x.status, cc) {
				t.Errorf("%s: the status after control %d has code %#x: wanted one of %#x", x.fault, x.data, cc, x.status)
			}
			time.Sleep(x.later)
			c.want(0, 0, 1)
		})
	}
}

func TestLateOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newConsole(t, fleet(t, func(c *Config) { c.Hurry = 2 }), 0, 17).login().admin()
		b := c.f.BMC(0)
		b.SetPower(true)
		_ = b.SetFault(LateOn)
		c.want(0, 0, 2, 0)
		for range 4 { // half of the seconds
			if cc, _ := c.run(0, 2, 1); cc != 0xd5 && cc != 0xd6 || b.Power() {
				t.Errorf("power on right after off: code %#x, on: %v", cc, b.Power())
			}
			time.Sleep(time.Second)
		}
		c.want(0, 0, 2, 1)
		c.want(0, 0, 2, 1)
	})
}

func TestDeafOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newConsole(t, fleet(t, nil), 0, 17).login().admin()
		b := c.f.BMC(0)
		b.SetPower(true)
		_ = b.SetFault(DeafOn)
		c.want(0, 0, 2, 0)
		if c.want(0, 0, 2, 1); b.Power() {
			t.Error("power on right after off was carried out")
		}
		time.Sleep(onLag)
		if c.want(0, 0, 2, 1); !b.Power() {
			t.Error("power on was not carried out 8 s after off")
		}
	})
}

// A command resent after a lost response runs again, against the changed state.
func TestStrictOffKnowsNoRepeats(t *testing.T) {
	c := newConsole(t, fleet(t, nil), 0, 17).login().admin()
	b := c.f.BMC(0)
	b.SetPower(true)
	_ = b.SetFault(StrictOff)
	for i, want := range []byte{0, 0xd5} {
		if cc, _ := c.parse(c.unseal(c.exchange(c.seal(uint32(10+i), message(0, 2, 5, 0)))), 0, 2, 5); cc != want {
			t.Errorf("time %d: code %#x, wanted %#x", i, cc, want)
		}
	}
}

func TestAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := fleet(t, nil)
		b, answered, longest := f.BMC(0), 0, time.Duration(0)
		_ = b.SetFault(Away)
		for i := range 40 {
			c := newConsole(t, f, 0, 17).login().admin()
			if c.exchange(c.seal(2, message(0, 2, 5, byte(i&1)))) != nil {
				answered++
			}
			if b.Power() != (i&1 == 1) {
				t.Fatalf("command %d was not carried out", i)
			}
			began := time.Now()
			for c.exchange([]byte{6, 0, 0xff, 6, 0, 0, 0x11, 0xbe, 0x80, 9, 0, 0}) == nil {
				time.Sleep(time.Second)
			}
			longest = max(longest, time.Since(began))
		}
		if answered < 10 || answered > 30 || longest < time.Minute || longest > awayMost+time.Second {
			t.Errorf("%d of 40 commands were answered, the longest silence was %s: wanted half, and up to %s", answered, longest, awayMost)
		}
		c := newConsole(t, f, 0, 17).login().admin()
		c.exchange(c.seal(2, message(0, 2, 5, 0)))
		_ = b.SetFault("")
		c.login() // healthy again, it is not silent
	})
}
