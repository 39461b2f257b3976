// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"net/netip"
	"reflect"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"ferrite/bmc"
	"ferrite/bmc/internal/hostnames"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
)

func TestNoGoroutinePerBMC(t *testing.T) {
	f := fleet(t, func(c *sim.Config) { c.BMCs = 500 })
	cfg := patient()
	cfg.Shards = 2
	e := started(t, cfg)
	hs := handles(t, e, f)
	sweep(t, hs[:10])
	before := runtime.NumGoroutine()
	sweep(t, hs)
	if n := runtime.NumGoroutine() - before; n > 0 {
		t.Errorf("%d more goroutines for 490 more BMCs: wanted none", n)
	}
	for _, sh := range e.shards() {
		sh.mu.Lock()
		if n := len(sh.records); n < 150 {
			t.Errorf("a shard has %d of 500 BMCs: wanted about half", n)
		}
		sh.mu.Unlock()
	}
}

func TestThePortableSocketIsChosen(t *testing.T) {
	cfg := quick()
	cfg.Portable = true
	if e := started(t, cfg); reflect.TypeOf(e.four[0].socks[mainPort]) != reflect.TypeFor[*portable]() {
		t.Errorf("the socket is a %T", e.four[0].socks[mainPort])
	}
}

func TestHostNames(t *testing.T) {
	f, e := fleet(t, nil), started(t, quick())
	var where atomic.Pointer[netip.Addr]
	cfg := e.nameConfig()
	cfg.Kept, cfg.FailureKept = 0, 0
	cfg.Lookup = func(_ context.Context, _, host string) ([]netip.Addr, error) {
		if a := where.Load(); a != nil && host == "bmc-1.example.com" {
			return []netip.Addr{netip.MustParseAddr("::1"), *a}, nil // IPv4 is preferred
		}
		return nil, errors.New("no such host")
	}
	e.names = hostnames.New(t.Context(), cfg)
	p := at(f.Addr(0))
	p.Host, p.Addr = "bmc-1.example.com", netip.AddrPort{}
	h := prepare(t, e, p)
	found := func(want netip.Addr) {
		t.Helper()
		if got := h.(bmc.Named).Address(); got != want {
			t.Errorf("the reading found the BMC at %s: wanted %s", got, want)
		}
	}
	if err := pollOnce(t, h); err == nil || !strings.Contains(err.Error(), "bmc-1.example.com") {
		t.Errorf("an unknown name gave %v", err)
	}
	found(netip.Addr{})
	a := f.Addr(0).Addr()
	where.Store(&a)
	if err := pollOnce(t, h); err != nil {
		t.Error(err)
	}
	found(a)
	f.BMC(0).SetPower(true)
	k, err := e.Find(t.Context(), p)
	if err != nil {
		t.Fatal(err)
	}
	if d, err := e.Do(t.Context(), PowerStatus, k, &Call{Request: rmcp.Request{NetFn: rmcp.NetChassis, Cmd: rmcp.CmdChassisStatus}}); err != nil || d[0]&1 != 1 {
		t.Errorf("power state by name is %x, %v", d, err)
	}
	if f.Sessions() != 1 {
		t.Errorf("%d sessions: wanted one for both ways", f.Sessions())
	}
	b := f.Addr(1).Addr()
	where.Store(&b)
	if err := pollOnce(t, h); err != nil {
		t.Error(err)
	}
	found(b)
	testwait.Until(t, "the session moves with the name", func() bool { return f.BMC(0).Sessions() == 0 && f.BMC(1).Sessions() == 1 })
	where.Store(nil)
	if err := pollOnce(t, h); err == nil {
		t.Error("a name that is lost was read")
	}
	found(netip.Addr{})
	where.Store(&b)
	h.Close()
	if err := pollOnce(t, h); !errors.Is(err, errReleased) {
		t.Errorf("a closed handle gave %v", err)
	}
}
