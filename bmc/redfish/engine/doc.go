// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package engine keeps connections and sessions with Redfish BMCs and sends requests over them.
//
// # Usage
//
//	e := engine.New(engine.Defaults())
//	c := e.Open(place)                    // one Client for each address and login
//	defer c.Release()
//	system, err := c.System(ctx, caller, "")
//	answer, err := c.Upload(ctx, caller, permit, upload)   // streams a file
//	h := e.Handle(place, ...)             // for the power sweep: one GET a reading
//
// # Concurrency
//
// Everything may be called from any goroutine. Package controller limits the requests in flight to a BMC.
// A goroutine exists for each reading in flight, none for an idle BMC. Large answers share one budget of memory; see [Client.InMemory].
//
// # Failure
//
// A request that changes something needs a permit (S10) and is never repeated once the BMC may have acted on it (S12): the error
// is then a *bmc.Error with Unknown set. Repeats after "busy" or a server error are left to the caller. A session that
// the BMC has forgotten is replaced. A refused login stops the traffic to its BMC before the account locks.
package engine
