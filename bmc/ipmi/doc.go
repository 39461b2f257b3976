// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package ipmi is the hardware type "ipmi": what a machine is asked through its BMC, and what driver_info says of that.
//
// It stands on three floors of its own: engine keeps sessions with tens of thousands of BMCs, sol is the protocol of serial
// consoles, rmcp makes and reads their packets.
//
// # Usage
//
//	c, err := ipmi.New(ipmi.Defaults())
//	d := c.Driver()                         // bmc.Driver
//	h, err := d.Poller.Prepare(n)           // a place for the power sweep
//	h.Poll(sink)                            // 0 allocations; the sink gets the answer
//	state, err := d.Power.PowerState(ctx, n)
//	all, err := d.Sensors.Sensors(ctx, n)   // one command a sensor, once its records are known
//	defer c.Close(ctx)                      // ends all sessions with the BMCs
//
// # Concurrency
//
// All methods may be called from anywhere; package engine says what goes before what.
//
// # Failure
//
// What driver_info lacks is a *node.Error, what a BMC refuses or does not answer a *bmc.Error. What a vendor's BMCs do unlike the
// standard is in quirks.txt. What BMCs tell of their sensors and events is not believed: lengths are checked, and how much is asked and
// kept of one BMC is bounded. What it does not say of one of them ends nothing: the others are read, and what is missing is told
// (trail.go, sensorround.go).
package ipmi
