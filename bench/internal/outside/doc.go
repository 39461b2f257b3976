// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package outside measures any service that speaks Ironic's API, through that API and at simulated BMCs.
//
// # Usage
//
//	service, err := outside.Ironic{Tuned: true}.Start(ctx, outside.Setup{Dir: dir, Conductors: 1, Interval: time.Minute})
//	defer service.Stop()
//	turn := outside.Turn{Protocol: outside.IPMI, Machines: 300, Interval: time.Minute, Say: say}
//	figures, err := turn.Sync(ctx, service)
//
// Ferrite and Ironic start a service, and Running names one that somebody else has started. Turn.Sync and Turn.Takeover
// do not know which product they measure.
//
// # Concurrency
//
// Run one turn at a time, so that the services do not compete for the CPU.
//
// # Failure
//
// A turn connects only to loopback, and refuses a service that has nodes. It deletes its own nodes from a Running
// service, also after an error or an interruption. Each step has a time limit.
package outside
