// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// chanSink is a sink for polls one after another.
type chanSink chan error

func (c chanSink) PowerPolled(_ node.PowerState, err error) { c <- err }

func pollOnce(t *testing.T, h bmc.Handle) error {
	t.Helper()
	c := make(chanSink, 1)
	h.Poll(c)
	select {
	case err := <-c:
		return err
	case <-time.After(20 * time.Second):
		t.Fatal("a poll was never answered")
		return nil
	}
}

func prepare(t *testing.T, e *Client, n *node.Node) bmc.Handle {
	t.Helper()
	h, err := e.Driver().Poller.Prepare(n)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func TestCloseEndsAllSessions(t *testing.T) {
	f := fleet(t, func(c *sim.Config) { c.BMCs = 200 })
	e := started(t, patient())
	if c := sweep(t, handles(t, e, f)); c.off.Load() != 200 {
		t.Fatalf("%d of 200 BMCs answered", c.off.Load())
	}
	if f.Sessions() != 200 || e.Stats().Sessions != 200 {
		t.Fatalf("the BMCs have %d sessions, the engine %d: wanted 200", f.Sessions(), e.Stats().Sessions)
	}
	if err := e.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	if f.Sessions() != 0 || e.Stats().Sessions != 0 || e.Stats().InFlight != 0 {
		t.Errorf("after Close the BMCs have %d sessions, the engine %d, %d in flight: wanted none", f.Sessions(), e.Stats().Sessions, e.Stats().InFlight)
	}
	if _, err := e.Driver().Power.PowerState(t.Context(), at(f.Addr(0))); !errors.Is(err, engine.ErrClosed) {
		t.Errorf("power state after Close gave %v", err)
	}
	if err := e.Close(t.Context()); err != nil {
		t.Errorf("a second Close gave %v", err)
	}
}

func TestCloseWithDeadBMCs(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.BMCs = 50 })
		e := started(t, patient())
		sweep(t, handles(t, e, f))
		for i := range 10 {
			f.BMC(i).SetDead(true)
		}
		if err := e.Close(t.Context()); err != nil { // it does not wait for those that never answer
			t.Fatal(err)
		}
		if f.Sessions() != 0 {
			t.Errorf("%d sessions are left at living BMCs", f.Sessions())
		}
	})
}

func TestLastHandleEndsTheSession(t *testing.T) {
	f, e := fleet(t, nil), started(t, patient())
	one, two := prepare(t, e, at(f.Addr(0))), prepare(t, e, at(f.Addr(0)))
	for _, h := range []bmc.Handle{one, two} {
		if err := pollOnce(t, h); err != nil {
			t.Fatal(err)
		}
	}
	if s := e.Stats(); s.Handshakes != 1 || s.Sessions != 1 || s.BMCs != 1 || f.Sessions() != 1 {
		t.Errorf("two nodes behind one BMC took %d handshakes, %d sessions (the BMC has %d), %d records: wanted one each", s.Handshakes, s.Sessions, f.Sessions(), s.BMCs)
	}
	one.Close()
	if err := pollOnce(t, two); err != nil || e.Stats().Handshakes != 1 {
		t.Errorf("after the other handle was closed: %v, %d handshakes", err, e.Stats().Handshakes)
	}
	two.Close()
	testwait.Until(t, "the session ends with the last handle", func() bool { return f.Sessions() == 0 && e.Stats().BMCs == 0 && e.Stats().Sessions == 0 })
	three := prepare(t, e, at(f.Addr(0)))
	if err := pollOnce(t, three); err != nil {
		t.Errorf("a new handle for the same BMC: %v", err)
	}
	three.Close()
}

func TestSessionOfCallsAloneEndsUnused(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cfg := patient()
		cfg.SessionIdle = 2 * time.Second
		f, e := fleet(t, nil), started(t, cfg)
		if _, err := e.Driver().Power.PowerState(t.Context(), at(f.Addr(0))); err != nil {
			t.Fatal(err)
		}
		time.Sleep(cfg.SessionIdle - time.Nanosecond)
		if f.Sessions() != 1 {
			t.Errorf("%d sessions after a call: wanted one, kept for the next call", f.Sessions())
		}
		testwait.Until(t, "an unused session without a handle ends", func() bool { return f.Sessions() == 0 && e.Stats().BMCs == 0 })
	})
}

func TestCredentialsChange(t *testing.T) {
	f, e := fleet(t, nil), started(t, patient())
	old := prepare(t, e, at(f.Addr(0), "ipmi_password", "wrong"))
	for range 10 {
		var failed *bmc.Error
		if err := pollOnce(t, old); !errors.As(err, &failed) || !failed.Auth {
			t.Fatalf("a wrong password gave %v", err)
		}
	}
	if s := e.Stats(); s.Refused != 1 || s.Handshakes != 1 {
		t.Errorf("ten polls made %d logins, %d refused: wanted one (accounts lock themselves)", s.Handshakes, s.Refused)
	}
	fresh := prepare(t, e, at(f.Addr(0)))
	old.Close()
	if err := pollOnce(t, fresh); err != nil {
		t.Errorf("with the right password: %v", err)
	}
	next := prepare(t, e, at(f.Addr(0), "ipmi_priv_level", "OPERATOR"))
	fresh.Close()
	if err := pollOnce(t, next); err != nil {
		t.Errorf("with another level: %v", err)
	}
	testwait.Until(t, "only the newest login's session is left", func() bool { return f.Sessions() == 1 && e.Stats().Sessions == 1 })
}

func TestLongPassword(t *testing.T) {
	f := fleet(t, func(c *sim.Config) { c.User, c.Password = "sixteen.bytes.us", "twenty.bytes.of.pass" })
	e := started(t, patient())
	n := at(f.Addr(0), "ipmi_username", "sixteen.bytes.us", "ipmi_password", "twenty.bytes.of.pass")
	if _, err := e.Driver().Power.PowerState(t.Context(), n); err != nil {
		t.Error(err)
	}
	n.DriverInfo["ipmi_password"] = "twenty.bytes.of.pas"
	if _, err := e.Driver().Power.PowerState(t.Context(), n); err == nil {
		t.Error("a password of 19 of the 20 bytes was accepted")
	}
}

func TestLossyNetwork(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.BMCs, c.Loss, c.Latency, c.Jitter = 50, 0.1, 2*time.Millisecond, 1 })
		cfg := quick()
		cfg.AuthBackOff = 100 * time.Millisecond // of three lost logins in a row
		cfg.AuthRest = time.Second               // if that repeats; the loop below would sweep through all four hours of the default
		cfg.Timeouts = []time.Duration{50 * time.Millisecond, 50 * time.Millisecond, 50 * time.Millisecond, 100 * time.Millisecond, 200 * time.Millisecond, 400 * time.Millisecond, 800 * time.Millisecond, 2 * time.Second}
		e := started(t, cfg)
		hs := handles(t, e, f)
		for failed := int64(1); failed > 0; { // a login gets lost more easily: most of its messages are sent once
			failed = sweep(t, hs).failed.Load()
		}
		for i := range 5 {
			for k := range f.Len() {
				f.BMC(k).SetPower(i%2 == 0)
			}
			c := sweep(t, hs)
			if on := c.on.Load(); on != map[bool]int64{true: 50, false: 0}[i%2 == 0] || c.failed.Load() != 0 {
				t.Errorf("sweep %d: %d on, %d off, %d failed", i, on, c.off.Load(), c.failed.Load())
			}
		}
		if e.Stats().Retransmits == 0 {
			t.Error("nothing was sent again: the network lost nothing, so this test showed nothing")
		}
	})
}

func TestForgottenSession(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, e := fleet(t, nil), started(t, quick())
		h := prepare(t, e, at(f.Addr(0)))
		if err := pollOnce(t, h); err != nil {
			t.Fatal(err)
		}
		f.BMC(0).SetDead(true) // a BMC that was restarted
		f.BMC(0).SetDead(false)
		if err := pollOnce(t, h); err != nil {
			t.Errorf("after the BMC forgot the session: %v", err)
		}
		if s := e.Stats(); s.Handshakes != 2 || s.Failures != 0 {
			t.Errorf("%d handshakes, %d failures: wanted one more handshake and no failure", s.Handshakes, s.Failures)
		}
	})
}

func TestDeadBMCComesBack(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, e := fleet(t, nil), started(t, quick())
		f.BMC(0).SetDead(true)
		h := prepare(t, e, at(f.Addr(0)))
		var failed *bmc.Error
		if err := pollOnce(t, h); !errors.As(err, &failed) || failed.Auth || failed.Unknown || !strings.Contains(err.Error(), "IPMI call failed: power status.") {
			t.Errorf("a dead BMC gave %v", err)
		}
		f.BMC(0).SetDead(false)
		if err := pollOnce(t, h); err != nil {
			t.Errorf("the BMC is back, but: %v", err)
		}
	})
}

func TestMinCommandInterval(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cfg := quick()
		cfg.MinCommandInterval = 300 * time.Millisecond
		f, e := fleet(t, nil), started(t, cfg)
		p := e.Driver().Power
		for _, a := range []bmc.Action{bmc.On, bmc.Off, bmc.On} {
			if err := p.SetPower(t.Context(), at(f.Addr(0)), a, bmctest.Permit{}); err != nil {
				t.Fatal(err)
			}
		}
		var times []time.Time
		for _, c := range f.BMC(0).Commands() {
			if c.Cmd == rmcp.CmdChassisControl && c.NetFn == rmcp.NetChassis {
				times = append(times, c.Time)
			}
		}
		if len(times) != 3 {
			t.Fatalf("%d commands were executed: wanted 3", len(times))
		}
		for i := range 2 {
			if gap := times[i+1].Sub(times[i]); gap != cfg.MinCommandInterval {
				t.Errorf("%s between two mutating commands: wanted %s", gap, cfg.MinCommandInterval)
			}
		}
	})
}

// The commands that set a boot device are one change: the interval applies before and after them, and not between.
func TestMinCommandIntervalAndBootDevices(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cfg := patient()
		cfg.MinCommandInterval = 200 * time.Millisecond
		f, e := fleet(t, nil), started(t, cfg)
		n := at(f.Addr(0), "ipmi_force_boot_device", true)
		n.DriverInternalInfo = map[string]any{"persistent_boot_device": "disk"}
		if _, err := e.Driver().Boot.SetBootDevice(t.Context(), n, "disk", true, bmctest.Permit{}); err != nil {
			t.Fatal(err)
		}
		for _, a := range []bmc.Action{bmc.On, bmc.Reset} {
			if err := e.Driver().Power.SetPower(t.Context(), n, a, bmctest.Permit{}); err != nil {
				t.Fatal(err)
			}
		}
		option := "00080308 0008040101 000805a008000000"
		if got, want := executed(f.BMC(0)), option+" "+option+" 000201 "+option+" 000203"; got != want {
			t.Fatalf("executed %s: wanted %s", got, want)
		}
		var last time.Time
		for i, c := range f.BMC(0).Commands() {
			if c.NetFn != rmcp.NetChassis {
				continue
			}
			first := c.Cmd != rmcp.CmdSetBootOptions || c.Data[0] == 0x03
			if gap := c.Time.Sub(last); first && !last.IsZero() && gap != cfg.MinCommandInterval {
				t.Errorf("command %d came %s after the one before: wanted %s", i, gap, cfg.MinCommandInterval)
			}
			last = c.Time
		}
		cfg.MinCommandInterval = time.Hour // longer than anybody waits
		if _, err := started(t, cfg).Driver().Boot.SetBootDevice(t.Context(), at(f.Addr(1)), "disk", true, bmctest.Permit{}); err != nil {
			t.Errorf("the commands of one boot device waited for one another: %v", err)
		}
	})
}

// The expensive check of the permit is made when the BMC's turn has come, not before the pause (S9, S10).
func TestPermitIsCheckedAfterThePause(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cfg := quick()
		cfg.MinCommandInterval = 300 * time.Millisecond
		f, e := fleet(t, nil), started(t, cfg)
		p := e.Driver().Power
		if err := p.SetPower(t.Context(), at(f.Addr(0)), bmc.On, bmctest.Permit{}); err != nil {
			t.Fatal(err)
		}
		first, late := time.Now(), &lateCheck{}
		if err := p.SetPower(t.Context(), at(f.Addr(0)), bmc.Off, late); err != nil {
			t.Fatal(err)
		}
		if d := late.at.Sub(first); d != cfg.MinCommandInterval {
			t.Errorf("the permit was checked %s after the last command: wanted after the pause", d)
		}
	})
}

type lateCheck struct {
	bmctest.Permit
	at time.Time
}

func (l *lateCheck) OK(context.Context) error {
	l.at = time.Now()
	return nil
}

// hanging starts a command that the BMC has executed, but does not answer.
func hanging(ctx context.Context, t *testing.T, f *sim.Fleet, e *Client, a bmc.Action) chan error {
	t.Helper()
	n := at(f.Addr(0))
	if err := e.Driver().Power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}); err != nil {
		t.Fatal(err)
	}
	f.BMC(0).SetLatency(time.Hour)
	done := make(chan error, 1)
	go func() { done <- e.Driver().Power.SetPower(ctx, n, a, bmctest.Permit{}) }()
	return done
}

func TestContextEndsWhileTheBMCThinks(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, e := fleet(t, nil), started(t, quick())
		ctx, cancel := context.WithCancel(t.Context())
		done := hanging(ctx, t, f, e, bmc.Off)
		testwait.Until(t, "the BMC executes power off", func() bool { return !f.BMC(0).Power() })
		cancel()
		var failed *bmc.Error
		if err := <-done; !errors.As(err, &failed) || !failed.Unknown || !errors.Is(err, context.Canceled) {
			t.Errorf("gave %v: wanted cancelled, outcome unknown", err)
		}
	})
}

func TestCloseWhileTheBMCThinks(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, e := fleet(t, nil), started(t, quick())
		done := hanging(t.Context(), t, f, e, bmc.Off)
		testwait.Until(t, "the BMC executes power off", func() bool { return !f.BMC(0).Power() })
		if err := e.Close(t.Context()); err != nil {
			t.Error(err)
		}
		var failed *bmc.Error
		if err := <-done; !errors.As(err, &failed) || !failed.Unknown || !errors.Is(err, engine.ErrClosed) {
			t.Errorf("gave %v: wanted closed, outcome unknown", err)
		}
	})
}

// A reset whose answer is lost is executed once, and its outcome is unknown (S12).
func TestLostResetIsNotRepeated(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, e := fleet(t, nil), started(t, quick())
		n := at(f.Addr(0))
		if err := e.Driver().Power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}); err != nil {
			t.Fatal(err)
		}
		silent := &silencer{b: f.BMC(0)}
		err := e.Driver().Power.SetPower(t.Context(), n, bmc.Reset, silent)
		var failed *bmc.Error
		if !errors.As(err, &failed) || !failed.Unknown {
			t.Errorf("gave %v: wanted outcome unknown", err)
		}
		resets := 0
		for _, c := range f.BMC(0).Commands() {
			if c.NetFn == rmcp.NetChassis && c.Cmd == rmcp.CmdChassisControl && c.Data[0] == 3 {
				resets++
			}
		}
		if resets != 1 {
			t.Errorf("the machine was reset %d times: wanted once", resets)
		}
	})
}

// silencer is a permit that delays the BMC's answers once the shard is about to seal the command: the probe before it is
// answered then.
type silencer struct {
	bmctest.Permit
	b *sim.BMC
}

func (s *silencer) Live() bool {
	s.b.SetLatency(time.Hour)
	return true
}

func TestCommandRetryTimeout(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cfg := quick()
		cfg.CommandRetryTimeout = 250 * time.Millisecond
		f, e := fleet(t, nil), started(t, cfg)
		f.BMC(0).SetDead(true)
		began := time.Now()
		err := e.Driver().Power.SetPower(t.Context(), at(f.Addr(0)), bmc.On, bmctest.Permit{})
		if took := time.Since(began); took != cfg.CommandRetryTimeout {
			t.Errorf("it gave up after %s: wanted %s", took, cfg.CommandRetryTimeout)
		}
		var failed *bmc.Error
		if !errors.As(err, &failed) || failed.Unknown || !strings.Contains(err.Error(), "command_retry_timeout") {
			t.Errorf("gave %v: wanted the time limit, and a known outcome since nothing was sent", err)
		}
	})
}

func TestFullBMC(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.Sessions = 1 })
		cfg := quick()
		cfg.SlotBackOff = 200 * time.Millisecond
		holder, e := started(t, cfg), started(t, cfg)
		h := prepare(t, holder, at(f.Addr(0)))
		if err := pollOnce(t, h); err != nil {
			t.Fatal(err)
		}
		if err := pollOnce(t, prepare(t, e, at(f.Addr(0)))); err == nil || !strings.Contains(err.Error(), "no free session slot") {
			t.Errorf("a poll of a full BMC gave %v", err)
		}
		done := make(chan error, 1)
		go func() {
			_, err := e.Driver().Power.PowerState(t.Context(), at(f.Addr(0)))
			done <- err
		}()
		h.Close()
		if err := <-done; err != nil { // calls wait for their turn
			t.Errorf("a call to a BMC that got a free slot gave %v", err)
		}
	})
}

// A call to a BMC that stays full ends with what the BMC said, not with its time limit alone.
func TestFullBMCIsTold(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.Sessions = 1 })
		cfg := patient()
		cfg.CommandRetryTimeout = 2 * time.Second
		holder, e := started(t, cfg), started(t, cfg)
		if err := pollOnce(t, prepare(t, holder, at(f.Addr(0)))); err != nil {
			t.Fatal(err)
		}
		if err := pollOnce(t, prepare(t, e, at(f.Addr(0)))); err == nil {
			t.Fatal("a full BMC gave a session") // it is left alone for 20 s from now on
		}
		_, err := e.Driver().Power.PowerState(t.Context(), at(f.Addr(0)))
		for _, want := range []string{"command_retry_timeout", "no free session slot", "0x01", "ipmitool session info all"} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("the call gave %v: wanted %q in it", err, want)
			}
		}
	})
}

func TestIPv6(t *testing.T) {
	l, err := net.ListenPacket("udp6", "[::1]:0")
	if err != nil {
		t.Skipf("this machine has no IPv6: %v", err)
	}
	defer l.Close()
	e := started(t, quick())
	h := prepare(t, e, at(netip.MustParseAddrPort(l.LocalAddr().String())))
	go h.Poll(make(chanSink, 1))
	b := make([]byte, 100)
	if err := l.SetReadDeadline(time.Now().Add(20 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, _, err := l.ReadFrom(b); err != nil { // the greeting
		t.Fatal(err)
	}
	n, _, err := l.ReadFrom(b)
	if err != nil {
		t.Fatal(err)
	}
	if p, why := rmcp.Parse(b[:n]); why != rmcp.Accepted || p.Kind != rmcp.PayloadOpenRequest {
		t.Errorf("got %x: wanted an Open Session Request", b[:n])
	}
}
