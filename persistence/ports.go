// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"ferrite/node/inventory"
)

// PortSearcher searches the ports, which are kept packed, without unpacking each.
type PortSearcher interface {
	// FindPorts is Each for the ports of a search.
	FindPorts(q PortSearch, fn func(*inventory.Port) bool)
	// PortAddresses returns the MAC addresses of a node's ports, in order of creation.
	PortAddresses(node string) []string
}

// PortSearch says which ports are to be found.
type PortSearch struct {
	After        *inventory.Port            // nil = from the start
	Wanted       func(*inventory.Port) bool // it must neither keep its argument nor read its LocalLinkConnection
	WithoutLinks bool                       // the ports that are found may lack that field too
	NewestFirst  bool                       // the caller sorts the ports, and wants fewer if they come in this order; ignored with After
}
