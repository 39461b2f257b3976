// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

// Transport carries bytes between members: no order between members, no answer, and no delivery guarantee. Send never waits.
type Transport interface {
	// Addr is where others send to.
	Addr() string
	// Send hands bytes over for another member. They may be lost.
	Send(to string, b []byte)
	// Handle sets the handler for incoming data; it is called once, before any arrives. fn must not keep b.
	Handle(fn func(b []byte))
	// Drop forgets a member that is gone, so that nothing waits for it.
	Drop(to string)
	// Close shuts the transport down.
	Close() error
}
