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
// # Concurrency
//
// All methods may be called from any goroutine.
//
// # Failure
//
// Unusable driver_info is a *node.Error before anything is sent. A BMC's failure has Ironic's text and unwraps to a *bmc.Error.
package redfish
