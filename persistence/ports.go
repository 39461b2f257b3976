// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"ferrite/node"
	"ferrite/node/inventory"
)

// PortSearcher is a Reader that keeps its ports packed, and searches them without unpacking each. Its methods do what the functions of
// the same names do.
type PortSearcher interface {
	FindPorts(q PortSearch, fn func(*inventory.Port) bool)
	PortAddresses(node string) []string
}

// PortSearch says which ports are to be found.
type PortSearch struct {
	After        *inventory.Port            // nil = from the start
	Wanted       func(*inventory.Port) bool // it must neither keep its argument nor read its LocalLinkConnection
	WithoutLinks bool                       // the ports that are found may lack that field too
	NewestFirst  bool                       // the caller sorts the ports, and wants fewer if they come in this order; ignored with After
}

// FindPorts is Each for the ports of a search.
func FindPorts(r Reader, q PortSearch, fn func(*inventory.Port) bool) {
	if s, ok := r.(PortSearcher); ok {
		s.FindPorts(q, fn)
		return
	}

	var created node.Rev
	var uuid string
	if q.After != nil {
		created, uuid = q.After.Created, q.After.UUID
	}
	Each(r, created, uuid, func(p *inventory.Port) bool { return !q.Wanted(p) || fn(p) })
}

// PortAddresses returns the MAC addresses of a node's ports, in order of creation.
func PortAddresses(r Reader, node string) []string {
	if s, ok := r.(PortSearcher); ok {
		return s.PortAddresses(node)
	}

	var addresses []string
	for _, p := range Of[inventory.Port](r, node) {
		addresses = append(addresses, p.Address)
	}
	return addresses
}
