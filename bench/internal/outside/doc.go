// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package outside measures any service that speaks Ironic's API, through that API and at simulated BMCs.
//
// # Usage
//
//	service, err := outside.Ironic{Tuned: true}.Start(ctx, outside.Setup{Dir: dir, Interval: time.Minute})
//	defer service.Stop()
//	fleet, err := outside.Turn{Protocol: outside.IPMI, Machines: 300, Interval: time.Minute, Say: say}.Open(ctx, service)
//	defer fleet.Close(ctx)
//	times, err := fleet.Arrive(ctx)
//	figures, err := fleet.Watch(ctx)
//
// Ferrite and Ironic start a service, and Running names one that somebody else has started. The methods of Fleet
// do not know which product they measure.
//
// # Concurrency
//
// Several fleets may be watched at once. Run the other measurements one at a time, so that the services do not compete for the CPU.
//
// # Failure
//
// A turn connects only to loopback, and refuses a service that has nodes. It deletes its own nodes from a Running
// service, also after an error or an interruption. Each step has a time limit.
package outside
