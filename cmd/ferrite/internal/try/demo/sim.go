// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"cmp"
	"context"
	"errors"
	"syscall"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/redfish"
)

// byRedfish reports whether machine i is enrolled as a redfish node: the last five of each rack are, one of each vendor.
// Large demos stop at a thousand, because this process holds both ends of each connection.
func byRedfish(i int) bool { return i < 4000 && i%rackSize >= rackSize-len(redfish.Vendors()) }

func (d *demo) startRedfish(ctx context.Context) (err error) {
	if d.redfish, err = redfish.New(redfish.Config{Listen: ":0"}, d.fleet); err == nil {
		if gpuDrift < d.fleet.Len() {
			d.redfish.BMC(gpuDrift).SetBIOS("ProcVirtualization", "Disabled")
		}
		d.simEnded.Go(func() { d.failed <- d.redfish.Run(ctx) })
	}
	return err
}

// sessions counts the BMC sessions of both protocols.
func (d *demo) sessions() int {
	n := d.fleet.Sessions()
	for i := 0; d.redfish != nil && i < d.fleet.Len(); i++ {
		n += d.redfish.BMC(i).Stats().Sessions
	}
	return n
}

func (d *demo) startSim() error {
	cfg := sim.Defaults()
	cfg.BMCs, cfg.Hardware = d.o.machines(), demoHardware
	// Nested, because another demo may take the control port between the probe and its use.
	var bmcsErr error
	_, err := d.free("the BMCs' control API", "sim-control", d.o.control, func(control string) error {
		if err := listenTCP(control); err != nil {
			return err
		}
		_, bmcsErr = d.free("the BMCs", "sim-listen", d.o.sim, func(address string) (err error) {
			cfg.Control, cfg.Listen = control, address
			d.fleet, err = sim.New(cfg)
			return err
		})
		if errors.Is(bmcsErr, syscall.EADDRINUSE) {
			return bmcsErr
		}
		return nil
	})
	err = cmp.Or(err, bmcsErr)
	if err != nil {
		return err
	}
	for i := range d.fleet.Len() {
		d.fleet.BMC(i).Break("", demoDefects[i]...)
	}
	ramdisks := agents.Defaults()
	ramdisks.BootURL, ramdisks.Step, ramdisks.Speed = d.site.url, agentStep, agentSpeed
	if d.farm, err = agents.New(ramdisks, d.fleet); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	d.stopSim, d.failed = cancel, make(chan error, 3)
	d.simEnded.Go(func() { d.failed <- d.fleet.Run(ctx) })
	d.simEnded.Go(func() { d.failed <- d.farm.Run(ctx) })
	return d.startRedfish(ctx)
}
