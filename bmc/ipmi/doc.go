// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package ipmi is the hardware type "ipmi": the commands for a machine's BMC, and the driver_info that configures them.
// The BMC may be that of a blade behind a chassis controller (bridging.go).
//
// It builds on three packages: engine keeps sessions with tens of thousands of BMCs, sol is the protocol of serial consoles, rmcp
// encodes and decodes their packets. The commands are types of go-ipmi, behind the guard in command.go (ADR 7).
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
// # Passwords
//
// A change asks the BMC for the session's user ID, checks the name of that ID, and sends the 16-byte form of Set User Password.
//
// # Concurrency
//
// All methods are safe for concurrent use; package engine describes the order of commands.
//
// # Failure
//
// Invalid driver_info is a *node.Error; a refusal or timeout of the BMC is a *bmc.Error. quirks.txt lists vendors' deviations from
// the standard. Sensor and event data is untrusted: lengths are checked, and requests and memory per BMC are bounded. An unreadable
// sensor or event does not abort the read: the others are read and the gap is reported (trail.go, sensorround.go).
package ipmi
