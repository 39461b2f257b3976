// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"ferrite/bmc"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

var off = reading{state: node.PowerOff}

func TestAReadingIsOneRequest(t *testing.T) {
	for _, fault := range []simredfish.Fault{"", simredfish.NoSelect, simredfish.Redirects, simredfish.Full, simredfish.ForgetsSessions, simredfish.Drops} {
		r := newRig(t, "dell")
		r.bmc.SetFault(fault)
		h := r.handle()
		for range 3 { // the engine learns
			equal(t, string(fault), poll(h), off)
		}
		before := r.bmc.Stats()
		for range 20 {
			equal(t, string(fault), poll(h), off)
		}
		s := r.bmc.Stats()
		equal(t, string(fault)+": requests, logins, handshakes", []int{s.Requests - before.Requests, s.Logins - before.Logins, s.FullHandshakes}, []int{20, 0, 1})
		equal(t, string(fault)+": one connection", s.Connections == 1, fault != simredfish.Drops)
		h.Close()
		testwait.Until(t, "logout", func() bool { return r.bmc.Stats().Sessions == 0 && r.Stats().Kept == 0 })
	}
}

func TestConnectionsBeyondTheBoundLastAReadingAndUseTickets(t *testing.T) {
	r := newRig(t, "dell", func(c *Config) { c.KeptConnections = 1 })
	first, second := r.handle(), must(r.Prepare(&node.Node{DriverInfo: r.server.DriverInfo(1)}))
	for range 5 {
		equal(t, "readings", []reading{poll(first), poll(second)}, []reading{off, off})
	}
	s := r.server.BMC(1).Stats()
	equal(t, "connections, handshakes, logins", []int{r.bmc.Stats().Connections, s.Connections, s.FullHandshakes, s.Logins}, []int{1, 5, 1, 1})
}

func TestNewConnectionsKeepTheirBudget(t *testing.T) {
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		const rate = 20 // also the burst
		for _, limit := range []func(*Config){func(c *Config) { c.ConnectRate = rate }, func(c *Config) { c.SubnetConnectRate = rate }} {
			r := newRig(t, "dell", limit)
			r.bmc.SetFault(simredfish.Closes)
			h, began := r.handle(), time.Now()
			for range rate + 5 {
				equal(t, "reading", poll(h), off)
			}
			if made, budget := r.bmc.Stats().Connections, rate+1+int(time.Since(began).Seconds()*rate); made > budget {
				t.Errorf("%d connections, wanted %d at most", made, budget)
			}
		}
	})
}

func TestTwoRequestsInFlightAtMost(t *testing.T) {
	r := newRig(t, "dell", func(c *Config) { c.Linger = 50 * time.Millisecond })
	r.host.SetLatency(5 * time.Millisecond)
	h := r.handle()
	testwait.Until(t, "two in flight", func() bool {
		var wg sync.WaitGroup
		for range 10 {
			wg.Go(func() { must(r.PowerState(t.Context(), r.n)); poll(h) })
		}
		wg.Wait()
		return r.bmc.Stats().MostInFlight > 1
	})
	equal(t, "in flight, logins", []int{r.bmc.Stats().MostInFlight, r.bmc.Stats().Logins}, []int{2, 1})
	testwait.Until(t, "the second connection ends", func() bool { return r.Stats().Kept == 1 })
	r.Close(t.Context())
	testwait.Until(t, "logout", func() bool { return r.bmc.Stats().Sessions == 0 })
}

func TestUnusedSessionEnds(t *testing.T) {
	r := newRig(t, "dell", func(c *Config) { c.Linger = 20 * time.Millisecond })
	must(r.PowerState(t.Context(), r.n))
	testwait.Until(t, "logout", func() bool { return r.bmc.Stats().Sessions == 0 && r.Stats().Kept == 0 })
}

func TestRefusedLoginsStopBeforeALockout(t *testing.T) {
	for _, auth := range []string{"auto", "basic", "session"} {
		r := newRig(t, "dell", func(c *Config) { c.AuthBackOff, c.AuthType = 0, auth })
		r.bmc.SetFault(simredfish.Lockout)
		r.host.SetPassword("changed")
		h := r.handle()
		var wg sync.WaitGroup
		for range 10 {
			wg.Go(func() { poll(h); r.BootDevice(bmc.Insist(t.Context()), r.n) })
		}
		wg.Wait()
		b, _ := errors.AsType[*bmc.Error](poll(h).err)
		equal(t, auth, []any{b.Auth, b.Unasked, b.Refused.Times, errors.Is(b, bmc.ErrLogin)}, []any{true, true, 2, true})

		other := &node.Node{DriverInfo: node.With(r.n.DriverInfo, "redfish_username", "other")}
		says(t, poll(must(r.Prepare(other))).err, "refused other logins")
		r.n.Refused = b.Refused
		says(t, poll(must(newDriver(t).Prepare(r.n))).err, "according to the node's record")
		equal(t, "refusals", r.bmc.Stats().RefusedLogins, 2)

		r.host.SetPassword("password")
		ok(t, r.SetPower(bmc.Insist(t.Context()), r.n, bmc.Off, permit))
		equal(t, "after a user's command", poll(h), off)
	}
}

func TestRejectedTokensDoNotFillTheSessionTable(t *testing.T) {
	r := newRig(t, "dell")
	r.bmc.SetFault(simredfish.RejectsTokens)
	for h, i := r.handle(), 0; i < 10; i++ {
		says(t, poll(h).err, "returned code 401")
	}
	equal(t, "logins", r.bmc.Stats().Logins, 2)
}

func TestOnlyOurLeftoverSessionsAreDeleted(t *testing.T) {
	file := filepath.Join(t.TempDir(), "sessions")
	journal := func(c *Config) { c.SessionsFile, c.AuthType = file, "session" }
	r := newRig(t, "dell", journal)
	poll(r.handle())
	for range 7 { // other clients of the same user fill the table
		must(newDriver(t).PowerState(t.Context(), r.n))
	}
	must(newDriver(t, journal).PowerState(t.Context(), r.n))
	equal(t, "sessions, logins", []int{r.bmc.Stats().Sessions, r.bmc.Stats().Logins}, []int{8, 9})

	reused := strings.ReplaceAll(string(must(os.ReadFile(file))), `"mark":"2`, `"mark":"1`)
	ok(t, os.WriteFile(file, []byte(reused+`{"bmc":`), 0o600))
	_, err := newDriver(t, journal).PowerState(t.Context(), r.n)
	equal(t, "a session that is not ours stays", errors.Is(err, bmc.ErrNoSlot), true)
}

func TestCertificates(t *testing.T) {
	r := newRig(t, "dell")
	dir := t.TempDir()
	ok(t, os.WriteFile(dir+"/ca.pem", r.server.CA(), 0o600))
	for verify, want := range map[any]string{true: "set redfish_verify_ca", dir: "<nil>", dir + "/ca.pem": "<nil>", t.TempDir(): "wanted PEM certificates", "False": "<nil>"} {
		_, err := r.PowerState(t.Context(), &node.Node{DriverInfo: node.With(r.n.DriverInfo, "redfish_verify_ca", verify)})
		says(t, err, want)
	}
	r.bmc.SetFault(simredfish.NewCertificate)
	h := r.handle()
	equal(t, "readings", []reading{poll(h), poll(h)}, []reading{off, off})
	equal(t, "changes", r.Stats().CertificateChanges, 1)
}

func TestSilentBMCTimesOut(t *testing.T) {
	r := newRig(t, "dell", func(c *Config) { c.ConnectTimeout = 50 * time.Millisecond })
	r.host.SetDead(true)
	says(t, poll(r.handle()).err, "Redfish connection failed for node U: Unable to connect to "+r.server.URL(0))
}
