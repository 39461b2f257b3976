// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

var permit = bmctest.Permit{}

// rig is a driver with one simulated machine.
type rig struct {
	driver
	t      *testing.T
	n      *node.Node
	server *simredfish.Server
	bmc    *simredfish.BMC
	host   *sim.BMC
}

func newDriver(t *testing.T, changes ...func(*Config)) driver {
	cfg := Defaults()
	cfg.Pause, cfg.ConnectRate, cfg.SubnetConnectRate, cfg.Linger = 5*time.Millisecond, 0, 0, time.Hour
	if n := networkOf(t); n != nil {
		cfg.Dial = n.dial
	}
	for _, change := range changes {
		change(&cfg)
	}
	c := New(cfg)
	t.Cleanup(func() { c.Close(context.Background()) })
	return driver{c, Skills["idrac-redfish"]}
}

func newRig(t *testing.T, vendor string, changes ...func(*Config)) *rig {
	fleet, s := simulate(t, vendor, 100)
	return &rig{newDriver(t, changes...), t, &node.Node{UUID: "U", Driver: "redfish", DriverInfo: s.DriverInfo(0)}, s, s.BMC(0), fleet.BMC(0)}
}

func eachVendor(t *testing.T, test func(t *testing.T, vendor string, r *rig)) {
	for _, vendor := range simredfish.Vendors() {
		t.Run(vendor, func(t *testing.T) { t.Parallel(); test(t, vendor, newRig(t, vendor)) })
	}
}

type reading struct {
	state node.PowerState
	err   error
}

type sink chan reading

func (s sink) PowerPolled(state node.PowerState, err error) { s <- reading{state, err} }

func poll(h bmc.Handle) reading {
	s := make(sink, 1)
	h.Poll(s)
	return <-s
}

func (r *rig) handle() bmc.Handle { return must(r.Prepare(r.n)) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func ok(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: found %+v, wanted %+v", what, got, want)
	}
}

func says(t *testing.T, got any, want string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(got), want) {
		t.Errorf("found %v, wanted %q in it", got, want)
	}
}
