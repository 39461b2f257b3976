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
// the BMC has forgotten is replaced. A request that it has refused beside another is repeated alone, and one that a command has interrupted
// is repeated later (S29). A refused login stops the traffic to its BMC before the account locks.
//
// # Design
//
// A fixed share of the descriptors would be too small for the BMCs or for the API, so the pool borrows unused ones. It asks the kernel
// which connections a BMC has closed, because learning each BMC's idle timeout would mistake a restart for one. From the second connection
// on, it offers P-256 in place of X25519, whose keys take Go longer to make. It never lowers the version of TLS or reuses a key to save
// time.
//
// The systems of one controller queue for each request, and their operation's clock stops meanwhile. A turn for each command would miss the
// readings, which are most requests. A turn for a whole operation would let a slow shutdown hold the chassis up.
package engine
