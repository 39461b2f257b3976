// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// stateSink keeps what a reading says.
type stateSink chan reading

type reading struct {
	state node.PowerState
	err   error
}

func (c stateSink) PowerPolled(s node.PowerState, err error) { c <- reading{s, err} }

func read(t *testing.T, h bmc.Handle) reading {
	t.Helper()
	c := make(stateSink, 1)
	h.Poll(c)
	select {
	case r := <-c:
		return r
	case <-time.After(2 * time.Minute):
		t.Fatal("a reading was never answered")
		return reading{}
	}
}

// truthful reads again and again while the machine is switched behind the engine's back: every reading must be true. It reports how
// many readings succeeded.
func truthful(t *testing.T, b *sim.BMC, h bmc.Handle, times int) (good int) {
	t.Helper()
	for i := range times {
		on := i%3 == 0
		b.SetPower(on)
		r := read(t, h)
		if r.err != nil {
			t.Logf("reading %d: %v", i, r.err)
			continue
		}
		good++
		if (r.state == node.PowerOn) != on {
			t.Fatalf("reading %d says %s, the machine is on: %v", i, r.state, on)
		}
	}
	return good
}

// Each personality of the simulator, next to a healthy BMC.
func TestPersonalities(t *testing.T) {
	checks := map[sim.Fault]func(t *testing.T, e *Client, f *sim.Fleet){
		sim.Slow: func(t *testing.T, e *Client, f *sim.Fleet) {
			if truthful(t, f.BMC(0), prepare(t, e, at(f.Addr(0))), 2) == 0 {
				t.Error("no reading succeeded")
			}
		},
		sim.Lossy: func(t *testing.T, e *Client, f *sim.Fleet) {
			if truthful(t, f.BMC(0), prepare(t, e, at(f.Addr(0))), 4) == 0 {
				t.Error("no reading succeeded")
			}
		},
		sim.Duplicate: func(t *testing.T, e *Client, f *sim.Fleet) {
			if n := truthful(t, f.BMC(0), prepare(t, e, at(f.Addr(0))), 30); n != 30 {
				t.Errorf("%d of 30 readings succeeded", n)
			}
			testwait.Until(t, "duplicates are dropped", func() bool { d := e.Stats().Drops; return d["replay"]+d["late"] > 0 })
		},
		sim.Late: func(t *testing.T, e *Client, f *sim.Fleet) {
			h := prepare(t, e, at(f.Addr(0)))
			good := 0
			for end := time.Now().Add(5 * time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
				good += truthful(t, f.BMC(0), h, 2)
			}
			if good == 0 {
				t.Error("no reading succeeded")
			}
			testwait.Until(t, "late replies are dropped", func() bool { d := e.Stats().Drops; return d["replay"]+d["late"]+d["handshake"] > 0 })
		},
		sim.Reordered: func(t *testing.T, e *Client, f *sim.Fleet) {
			if n := truthful(t, f.BMC(0), prepare(t, e, at(f.Addr(0))), 30); n < 25 {
				t.Errorf("%d of 30 readings succeeded", n)
			}
		},
		sim.Full: func(t *testing.T, e *Client, f *sim.Fleet) {
			h := prepare(t, e, at(f.Addr(0)))
			for range 20 {
				if r := read(t, h); r.err == nil || !strings.Contains(r.err.Error(), "no free session slot") {
					t.Fatalf("a reading says %+v", r)
				}
			}
			if n := e.Stats().Handshakes; n != 2 {
				t.Errorf("%d handshakes with a full BMC within its back-off: wanted one for each suite", n)
			}
		},
		sim.Lockout: func(t *testing.T, e *Client, f *sim.Fleet) {
			h := prepare(t, e, at(f.Addr(0), "ipmi_password", "wrong"))
			for range 20 {
				if r := read(t, h); r.err == nil {
					t.Fatal("the login succeeded with a wrong password")
				}
			}
			if n := f.Stats().AuthFailures; n > 1 {
				t.Errorf("the BMC counted %d bad logins: wanted one, the third locks it", n)
			}
			if r := read(t, prepare(t, e, at(f.Addr(0)))); r.err != nil {
				t.Errorf("the right password: %v", r.err)
			}
		},
		sim.Garbage: func(t *testing.T, e *Client, f *sim.Fleet) {
			if truthful(t, f.BMC(0), prepare(t, e, at(f.Addr(0))), 5) == 0 {
				t.Error("no reading succeeded")
			}
		},
		sim.Truncated: func(t *testing.T, e *Client, f *sim.Fleet) {
			if truthful(t, f.BMC(0), prepare(t, e, at(f.Addr(0))), 5) == 0 {
				t.Error("no reading succeeded")
			}
		},
		sim.SoftOffLag: func(t *testing.T, e *Client, f *sim.Fleet) {
			d, n := e.Driver(), at(f.Addr(0))
			f.BMC(0).SetPower(true)
			if err := d.Power.SetPower(t.Context(), n, bmc.SoftOff, bmctest.Permit{}); err != nil {
				t.Fatal(err)
			}
			if s, err := d.Power.PowerState(t.Context(), n); err != nil || s != node.PowerOn {
				t.Errorf("right after soft off: %s, %v: wanted on, as the BMC says", s, err)
			}
			testwait.Until(t, "the machine is off", func() bool {
				s, err := d.Power.PowerState(t.Context(), n)
				return err == nil && s == node.PowerOff
			})
		},
		sim.NoShutdown: func(t *testing.T, e *Client, f *sim.Fleet) {
			d, n := e.Driver(), at(f.Addr(0))
			f.BMC(0).SetPower(true)
			if err := d.Power.SetPower(t.Context(), n, bmc.SoftOff, bmctest.Permit{}); err != nil || !f.BMC(0).Power() {
				t.Errorf("soft off: %v: wanted it accepted, and the machine on", err)
			}
			if err := d.Power.SetPower(t.Context(), n, bmc.Off, bmctest.Permit{}); err != nil || f.BMC(0).Power() {
				t.Errorf("power off: %v: wanted the machine off", err)
			}
		},
		sim.SlowLogin: func(t *testing.T, e *Client, f *sim.Fleet) {
			if s, err := e.Driver().Power.PowerState(t.Context(), at(f.Addr(0))); err != nil || s != node.PowerOff {
				t.Errorf("it says %q, %v", s, err)
			}
			if n := f.Stats().AuthFailures; n != 0 {
				t.Errorf("the BMC counted %d failed logins: wanted none", n)
			}
		},
		sim.OpenBMC: func(t *testing.T, e *Client, f *sim.Fleet) {
			for _, user := range []string{"nobody", ""} {
				_, err := e.Driver().Power.PowerState(t.Context(), at(f.Addr(0), "ipmi_username", user))
				if b := new(bmc.Error); !asBMC(err, &b) || !b.Auth || !strings.Contains(err.Error(), "ipmi_username") {
					t.Errorf("user %q: %v: wanted a refused login that names ipmi_username", user, err)
				}
			}
			if n := f.Stats().AuthFailures; n != 2 {
				t.Errorf("the BMC counted %d failed logins: wanted one for each user", n)
			}
			d, n := e.Driver(), at(f.Addr(0))
			if _, err := d.Boot.SetBootDevice(t.Context(), n, "pxe", true, bmctest.Permit{}); err != nil {
				t.Error(err)
			}
			if b, err := d.Boot.BootDevice(t.Context(), n); err != nil || b.Device != "pxe" { // an answer that fills its blocks
				t.Errorf("it boots from %+v, %v", b, err)
			}
		},
		sim.StatusErrors: oddPower, sim.StrictOff: oddPower, sim.LateOn: oddPower, sim.Vague: oddPower, sim.Away: oddPower,
		sim.NoGoodbye: func(t *testing.T, e *Client, f *sim.Fleet) {
			for i := range 3 {
				h := prepare(t, e, at(f.Addr(0)))
				if r := read(t, h); r.err != nil {
					t.Errorf("reading %d, in a session of its own: %v", i, r.err)
				}
				h.Close()
				testwait.Until(t, "the session is given up here, and not there", func() bool { return e.Stats().Sessions == 0 && f.Sessions() == i+1 })
			}
		},
		sim.DeafOn: func(t *testing.T, e *Client, f *sim.Fleet) {
			d, n := e.Driver(), at(f.Addr(0))
			f.BMC(0).SetPower(true)
			for _, a := range []bmc.Action{bmc.Off, bmc.On} {
				if err := d.Power.SetPower(t.Context(), n, a, bmctest.Permit{}); err != nil {
					t.Errorf("%s: %v", a, err)
				}
			}
			if s, err := d.Power.PowerState(t.Context(), n); err != nil || s != node.PowerOff {
				t.Errorf("%q, %v: wanted a machine that is off, for its caller to see", s, err)
			}
			testwait.Until(t, "a later command works", func() bool {
				return d.Power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}) == nil && f.BMC(0).Power()
			})
		},
		sim.Suite17Role: onlySuite3, sim.Suite17Parameter: onlySuite3, sim.Suite17Full: onlySuite3, sim.Suite17Empty: onlySuite3,
		sim.NoCapabilities: unnoticed, sim.MuteCapabilities: unnoticed, sim.Pyghmi: onlySuite3,
		sim.Padding: unnoticed, sim.Checksums: unnoticed, sim.Gaps: unnoticed, sim.Supermicro20: unnoticed, sim.Sun20: unnoticed, sim.OperatorOnly: unnoticed,
		sim.MuteLogin: func(t *testing.T, e *Client, f *sim.Fleet) {
			n := at(f.Addr(0), "ipmi_username", "nobody")
			_, err := e.Driver().Power.PowerState(t.Context(), n)
			if b := new(bmc.Error); !asBMC(err, &b) || b.Auth || b.Refused != nil || !strings.Contains(err.Error(), "ipmi_username") {
				t.Errorf("%v: wanted silence that names ipmi_username", err)
			}
			h := prepare(t, e, n)
			for range 10 {
				if r := read(t, h); r.err == nil {
					t.Error("an unknown user was let in")
				}
			}
			if n := f.Stats().AuthFailures; n > 3 {
				t.Errorf("the BMC counted %d failed logins: wanted %d at most", n, 3)
			}
			unnoticed(t, e, f)
		},
		sim.Suite17User: func(t *testing.T, e *Client, f *sim.Fleet) {
			d, n := e.Driver(), at(f.Addr(0))
			for _, a := range []bmc.Action{bmc.On, bmc.Off, bmc.On} {
				if err := d.Power.SetPower(t.Context(), n, a, bmctest.Permit{}); err != nil || f.BMC(0).Power() != (a == bmc.On) {
					t.Errorf("power %s: %v", a, err)
				}
			}
			if n := e.Stats().Handshakes; n != 2 {
				t.Errorf("%d logins: wanted one for each suite", n)
			}
			n.DriverInfo["ipmi_cipher_suite"] = 17
			if err := d.Power.SetPower(t.Context(), n, bmc.Off, bmctest.Permit{}); err == nil || !strings.Contains(err.Error(), "try ipmi_cipher_suite=3") {
				t.Errorf("with suite 17 alone: %v", err)
			}
		},
		sim.Password16: func(t *testing.T, e *Client, f *sim.Fleet) {
			f.BMC(0).SetPassword("sixteen bytes of pas")
			if n := truthful(t, f.BMC(0), prepare(t, e, at(f.Addr(0), "ipmi_password", "sixteen bytes of pas")), 10); n != 10 {
				t.Errorf("%d of 10 readings succeeded", n)
			}
			if r := read(t, prepare(t, e, at(f.Addr(0), "ipmi_password", "sixteen bytes OF pas"))); r.err == nil {
				t.Error("another password opened it")
			}
		},
		sim.Intel20: quirky("intel20"),

		sim.Suite17Only:  onlySuite17,
		sim.OperatorRole: operatorRole,

		sim.BusySensor:      busySensor,
		sim.SilentSensor:    silentSensor,
		sim.LostRecord:      lostRecord,
		sim.StuckRecord:     stuckRecord,
		sim.ZeroEvent:       wholeLog,
		sim.RingLog:         wholeLog,
		sim.MixedSensors:    mixedSensors,
		sim.AdminOnly:       adminOnly,
		sim.BootAcknowledge: bootAcknowledge,
		sim.BootFlagsOnly:   bootFlagsOnly,
		sim.ShortLight: func(t *testing.T, e *Client, f *sim.Fleet) {
			if err := e.Driver().Light.Identify(t.Context(), at(f.Addr(0)), -1, bmctest.Permit{}); err != nil || !f.BMC(0).Light() {
				t.Errorf("%v, and the light is on: %v", err, f.BMC(0).Light())
			}
		},

		sim.KeepsBoot: func(t *testing.T, e *Client, f *sim.Fleet) {
			f.BMC(0).SetBootDevice("pxe", false)
			unnoticed(t, e, f)
			if device, _ := f.BMC(0).BootDevice(); device != "pxe" {
				t.Errorf("after its boot the machine has boot device %q", device)
			}
		},
		sim.ForgetsBoot: func(t *testing.T, e *Client, f *sim.Fleet) {
			d, n := e.Driver(), at(f.Addr(0), "ipmi_force_boot_device", true)
			plan, err := BootPlan(n, "pxe", true, quick())
			if err != nil {
				t.Fatal(err)
			}
			n.DriverInternalInfo = plan.Internal
			if err := d.Power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}); err != nil {
				t.Fatal(err)
			}
			var order []byte
			for _, c := range f.BMC(0).Commands() {
				if c.NetFn == rmcp.NetChassis && (c.Cmd == rmcp.CmdChassisControl || c.Cmd == rmcp.CmdSetBootOptions && c.Data[0]&0x7f == 5) {
					order = append(order, c.Cmd)
				}
			}
			if string(order) != string([]byte{rmcp.CmdSetBootOptions, rmcp.CmdChassisControl}) {
				t.Errorf("commands %v: wanted the boot device to be set right before power on", order)
			}
		},
	}
	for fault, check := range checks {
		t.Run(string(fault), func(t *testing.T) {
			t.Parallel()
			onFakeClock(t, func(t *testing.T) {
				cfg := patient()
				if slices.Contains([]sim.Fault{sim.Away, sim.Garbage, sim.Late, sim.Lossy, sim.MuteLogin, sim.SilentSensor, sim.Truncated}, fault) {
					cfg = quick() // these checks wait for timeouts
				}
				if fault == sim.Slow {
					cfg.Timeouts = Defaults().Timeouts
				}
				if fault == sim.Lossy {
					cfg.AuthBackOff = 100 * time.Millisecond // of three lost logins in a row
				}
				if fault == sim.SlowLogin { // it takes half a minute to show, and this is what it takes on a real machine
					cfg.Timeouts = Defaults().Timeouts
				}
				// Waits are a tenth of the real ones, so that handshakes that never ended would fill the usual four slots.
				f, e := fleet(t, func(c *sim.Config) { c.BMCs, c.Seed, c.Hurry, c.Sessions = 2, 7, 20, 40 }), started(t, cfg)
				if err := f.BMC(0).SetFault(fault); err != nil {
					t.Fatal(err)
				}
				check(t, e, f)
				if n := truthful(t, f.BMC(1), prepare(t, e, at(f.Addr(1))), 5); n != 5 {
					t.Errorf("%d of 5 readings of the healthy BMC beside it succeeded", n)
				}
			})
		})
	}
	for _, fault := range sim.Faults() {
		if checks[fault] == nil {
			t.Errorf("the simulator has the fault %s: say here what comes of it", fault)
		}
	}
}

// unnoticed checks a BMC whose oddity costs neither an error nor a login.
func unnoticed(t *testing.T, e *Client, f *sim.Fleet) {
	d, n, before := e.Driver(), at(f.Addr(0)), e.Stats().Handshakes
	if err := d.Power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}); err != nil || !f.BMC(0).Power() {
		t.Errorf("power on: %v", err)
	}
	if good := truthful(t, f.BMC(0), prepare(t, e, n), 10); good != 10 {
		t.Errorf("%d of 10 readings succeeded", good)
	}
	if n := e.Stats().Handshakes - before; n != 1 {
		t.Errorf("%d logins: wanted one", n)
	}
}

// onlySuite3 checks a BMC that has suite 17 disabled, whichever status it refuses it with.
func onlySuite3(t *testing.T, e *Client, f *sim.Fleet) {
	if n := truthful(t, f.BMC(0), prepare(t, e, at(f.Addr(0))), 10); n != 10 {
		t.Errorf("%d of 10 readings succeeded", n)
	}
	if n := e.Stats().Handshakes; n != 2 {
		t.Errorf("%d handshakes: wanted one for each suite", n)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second) // a BMC that says that it has no free session slot is asked again later
	defer cancel()
	_, err := e.Driver().Power.PowerState(ctx, at(f.Addr(0), "ipmi_cipher_suite", 17))
	if b := new(bmc.Error); !asBMC(err, &b) || !strings.Contains(err.Error(), "ipmi_cipher_suite") {
		t.Errorf("with ipmi_cipher_suite=17: %v: wanted an error that names it", err)
	}
}

// oddPower checks a BMC with a fault around power commands: a refused one may be retried later, and the reported power state is
// true, even if late.
func oddPower(t *testing.T, e *Client, f *sim.Fleet) {
	d, n := e.Driver(), at(f.Addr(0))
	for _, a := range []bmc.Action{bmc.On, bmc.Off, bmc.On, bmc.Off, bmc.Off} {
		want := map[bmc.Action]node.PowerState{bmc.On: node.PowerOn, bmc.Off: node.PowerOff}[a]
		testwait.Until(t, string(a)+" is taken, or done all the same", func() bool {
			err := d.Power.SetPower(t.Context(), n, a, bmctest.Permit{})
			if x := new(bmc.Error); err != nil && (!asBMC(err, &x) || !x.Later || x.Auth) {
				t.Fatalf("%s: %v: wanted an error that may pass", a, err)
			}
			return err == nil || f.BMC(0).Power() == (a == bmc.On)
		})
		testwait.Until(t, "the machine gets the command "+string(want), func() bool {
			s, err := d.Power.PowerState(t.Context(), n)
			return err == nil && s == want
		})
	}
}

// quirky checks a BMC that opens a session only with the quirk. It counts one login without it.
func quirky(name string) func(t *testing.T, e *Client, f *sim.Fleet) {
	return func(t *testing.T, e *Client, f *sim.Fleet) {
		h := prepare(t, e, at(f.Addr(0)))
		for range 5 {
			if r := read(t, h); r.err == nil || !strings.Contains(r.err.Error(), "refused the login") {
				t.Errorf("without the quirk: %+v", r)
			}
		}
		if n := f.Stats().AuthFailures; n > 1 {
			t.Errorf("the BMC counted %d bad logins: wanted one at most", n)
		}
		if n := truthful(t, f.BMC(0), prepare(t, e, at(f.Addr(0), "ipmi_quirks", name)), 10); n != 10 {
			t.Errorf("%d of 10 readings succeeded with the quirk", n)
		}
	}
}

// A fleet of all personalities at once, from a seed, does not keep the healthy from being read.
func TestAllPersonalitiesAtOnce(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		shares := map[sim.Fault]float64{}
		for _, x := range sim.Faults() {
			shares[x] = 0.45 / float64(len(sim.Faults()))
		}
		f, e := fleet(t, func(c *sim.Config) { c.BMCs, c.Seed, c.Faults, c.Dead = 100, 7, shares, 0.05 }), started(t, quick())
		c := sweep(t, handles(t, e, f))
		if n := c.off.Load(); n < 60 || c.on.Load() != 0 {
			t.Errorf("%d BMCs answered that they are off, %d that they are on: wanted most, and none", n, c.on.Load())
		}
	})
}

// The portable socket, that systems without batches have, does the same.
func TestPortableSocket(t *testing.T) {
	slow.Test(t, "it waits for real packets")
	t.Parallel()
	cfg := quick()
	cfg.Portable = true
	bmctest.Run(t, harness(cfg, 0))
	cfg.Timeouts = patient().Timeouts
	f, e := fleet(t, func(c *sim.Config) { c.BMCs = 300 }), started(t, cfg)
	hs := handles(t, e, f)
	for range 3 {
		if c := sweep(t, hs); c.off.Load() != 300 {
			t.Errorf("%d of 300 BMCs answered", c.off.Load())
		}
	}
	if s := e.Stats(); s.Sessions != 300 || s.Handshakes != 300 {
		t.Errorf("%d sessions after %d handshakes: wanted 300", s.Sessions, s.Handshakes)
	}
}
