// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"ferrite/client"
	"ferrite/internal/cli/ui"
	"ferrite/internal/ctxtime"
	"ferrite/node"
)

const (
	enrollers    = 16               // nodes enrolled at the same time
	enrollWait   = 60 * time.Second // for one node to become available
	rackSize     = 20
	onEvery      = 4  // one machine in so many is switched on
	demoConsoles = 60 // among the first so many machines, those that are on have their consoles enabled
)

// demoName is the name of the node on BMC i: rack and place, counted from 1.
func demoName(i int) string { return fmt.Sprintf("r%02dn%02d", i/rackSize+1, i%rackSize+1) }

// demoOn reports whether the demo switches machine i on.
func demoOn(i int) bool { return i%onEvery == 0 }

// driverInfo is how the conductor reaches BMC i.
func (d *demo) driverInfo(i int) map[string]any {
	a := d.fleet.Addr(i)
	return map[string]any{"ipmi_address": a.Addr().String(), "ipmi_port": int(a.Port()), "ipmi_username": "admin", "ipmi_password": "password"}
}

// enroll creates the nodes and moves them to "available", as any client would. It stops at the first failure.
func (d *demo) enroll(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	api := d.client(enrollers, client.WithPoll(10*time.Millisecond))
	defer api.Close()
	step, finish := d.progress(int64(d.o.bmcs))
	did := func(err error) {
		if err != nil {
			cancel(err)
			return
		}
		step()
	}
	var installs sync.WaitGroup
	d.installAll(ctx, &installs, did) // they take longest
	var others errgroup.Group
	others.SetLimit(enrollers)
	for i := 0; i < d.o.bmcs && ctx.Err() == nil; i++ {
		if !d.o.byAgent(i) {
			others.Go(func() error { did(d.enrollOne(ctx, api, i)); return nil })
		}
	}
	_ = others.Wait() // did keeps the first error as the cause of ctx
	installs.Wait()
	finish()
	err := context.Cause(ctx)
	if err == nil {
		err = d.settle(ctx, api)
	}
	if err != nil {
		return fmt.Errorf("enrolling the machines: %w", err)
	}
	return nil
}

// client returns an API client with the given number of connections.
func (d *demo) client(connections int, more ...client.Option) *client.Client {
	return client.New(d.apiURL(), append(more, client.WithConnections(connections), client.WithRetry(10, 100*time.Millisecond), client.WithUserAgent("ferrite-demo"))...)
}

// enrollOne makes machine i available.
func (d *demo) enrollOne(ctx context.Context, api *client.Client, i int) error {
	wait, agent := enrollWait, d.o.byAgent(i)
	wanted := client.NewNode{Driver: "ipmi", Name: demoName(i), DriverInfo: d.driverInfo(i), ResourceClass: "demo", Fields: map[string]any{}}
	if byRedfish(i) {
		wanted.Driver, wanted.DriverInfo = "redfish", d.redfish.DriverInfo(i)
	}
	if agent {
		wait, wanted.Fields = installWait, d.bootable(wanted.DriverInfo)
	}
	if !byRedfish(i) {
		wanted.Fields["console_interface"] = "ipmitool-socat"
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	n, err := api.CreateNode(ctx, wanted)
	if maybeRetried(err) { // no other client creates nodes here
		n, err = api.GetNode(ctx, demoName(i))
	}
	if err == nil && agent {
		_, err = api.CreatePort(ctx, client.Port{NodeUUID: n.UUID, Address: d.fleet.MAC(i)})
		if maybeRetried(err) {
			err = nil
		}
	}
	if err != nil {
		return err
	}
	for _, move := range []struct {
		verb string
		to   node.State
	}{{"manage", node.Manageable}, {"provide", node.Available}} {
		if err := api.SetProvision(ctx, demoName(i), move.verb); err != nil {
			now, lookErr := api.GetNode(ctx, demoName(i))
			if !maybeRetried(err) || lookErr != nil || now.ProvisionState != move.to && now.TargetProvisionState != move.to {
				return err
			}
		}
		if _, err := api.WaitProvision(ctx, demoName(i), move.to); err != nil {
			return err
		}
	}
	if i < demoConsoles && demoOn(i) && !byRedfish(i) { // before the power, so that the boot is recorded
		if err := api.SetConsole(ctx, demoName(i), true); err != nil {
			return err
		}
		if _, err := api.WaitConsole(ctx, demoName(i), true); err != nil {
			return err
		}
	}
	if agent || !demoOn(i) {
		return nil
	}
	return api.SetPower(ctx, demoName(i), node.PowerOn, 0) // settle waits for all of them at once: each takes a second
}

// maybeRetried reports whether an error may come from retrying a request whose first response was lost, for example in a leader change.
func maybeRetried(err error) bool {
	var e *client.Error
	return errors.As(err, &e) && (e.Status == http.StatusConflict || e.Status == http.StatusBadRequest)
}

// settle waits until no power change is under way any more.
func (d *demo) settle(ctx context.Context, api *client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, enrollWait)
	defer cancel()
	for {
		nodes, err := api.ListNodes(ctx, client.Query{Fields: []string{"name", "power_state", "target_power_state", "last_error"}})
		if err != nil {
			return err
		}
		busy := 0
		for _, n := range nodes {
			switch {
			case n.TargetPowerState != "":
				busy++
			case n.LastError != "":
				return fmt.Errorf("node %s: wanted power on, found %q: %s", n.Name, n.PowerState, n.LastError)
			}
		}
		if busy == 0 {
			return nil
		}
		if !ctxtime.Sleep(ctx, 50*time.Millisecond) {
			return fmt.Errorf("%d machines are still being switched on: %w", busy, ctx.Err())
		}
	}
}

// progress shows a bar on a terminal, and a line every quarter elsewhere.
func (d *demo) progress(total int64) (step, finish func()) {
	if !d.screen.Live() {
		var done atomic.Int64
		return func() {
			if k := done.Add(1); k == total || k%max(total/4, 1) == 0 {
				d.say("  enrolled %d of %d", k, total)
			}
		}, func() {}
	}
	p := ui.NewBars(d.screen.w, 40, 80*time.Millisecond)
	bar := ui.AddCounter(p, "  enrolling", int(total))
	d.screen.Through(p)
	return bar.Increment, func() {
		if !bar.Completed() {
			bar.Abort(false)
		}
		p.Wait()
		d.screen.Through(nil)
	}
}
