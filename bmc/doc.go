// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bmc defines the driver contract: interfaces of one to three methods, and a driver's capabilities as data.
//
// This folder also holds the drivers that fulfil it: ipmi, redfish, plugin (a site's own programs) and fake. README.md says how to add one.
//
// # Usage
//
// A Descriptor declares a driver to the conductor. A Driver bundles what one of its interfaces offers; nil fields mean
// "not supported" and Capabilities says the rest. Each driver passes bmctest.Run.
//
//	state, err := d.Power.PowerState(ctx, n)
//	err = d.Power.SetPower(ctx, n, bmc.On, permit)   // sends the command, does not wait for the state
//
// # Concurrency
//
// All methods may be called from any goroutine; per BMC one command is outstanding at a time, callers queue.
//
// # Failure
//
// A BMC that fails yields *Error with the command's name; driver_info that cannot work yields *node.Error of kind
// Invalid before anything is sent. A mutating command without a valid permit is refused (S10) with ErrPermit.
package bmc
