// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package redfish is the driver of the hardware types redfish and idrac.
//
// # Usage
//
//	c := redfish.New(redfish.Defaults())
//	defer c.Close(ctx)
//	d := c.Drivers()["redfish"]
//	state, err := d.Power.PowerState(ctx, n)
//
// It builds on three packages (ADR 19, ADR 30): http1 frames requests, resource reads JSON, and engine keeps connections and
// sessions. This package turns a node into requests, and answers into what the API shows. It follows links and never builds a URL.
// The packages below internal interpret what is read, and change nothing: survey, raid, biosregistry and tasks.
//
// # Power
//
// BMCs offer different reset types, and show states between on and off. The driver follows these rules:
//
//   - Without ForceOff or On, and for a machine that is Paused, a reboot sends ForceRestart. A flow then leaves the machine on at its end.
//   - Without GracefulShutdown, a shutdown is sent as Off, if the BMC offers that beside ForceOff.
//   - OpenBMC shows Off in passing during a soft reboot, and PoweringOff may be another tool's reboot. So a power-off that has not cut the
//     power itself watches for 20 more seconds, and is sent again if the machine comes on.
//   - OpenBMC shows its system with status 500 while one of its daemons fails. The power state in that answer is used. The machine is switched
//     only if the answer shows its identity (I2), and not in a flow or under the guard.
//
// Some BMCs answer a change with success, and then ignore it. So the driver waits for the task, and reads the value back.
//
// # Passwords
//
// A change patches only Password, in the account that the BMC names in its demand for a change, or else in that of redfish_username. A BMC
// that makes this demand shows nothing else, so its machine cannot be compared. An iDRAC that makes it for root gets Users.2.Password.
//
// # Concurrency
//
// All methods may be called from any goroutine.
//
// # Failure
//
// Unusable driver_info is a *node.Error before anything is sent. A BMC's failure has Ironic's text and unwraps to a *bmc.Error.
package redfish
