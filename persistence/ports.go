// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"ferrite/inventory"
	"ferrite/node"
)

// PortSearcher is a Reader that keeps its ports packed, and searches them without unpacking each. Its methods do what the functions of
// the same names do.
type PortSearcher interface {
	FindPorts(after *inventory.Port, wanted, fn func(*inventory.Port) bool)
	PortAddresses(node string) []string
}

// FindPorts is Each for the wanted ports that follow after; nil = from the start. wanted must neither keep its argument nor read its
// LocalLinkConnection.
func FindPorts(r Reader, after *inventory.Port, wanted, fn func(*inventory.Port) bool) {
	if s, ok := r.(PortSearcher); ok {
		s.FindPorts(after, wanted, fn)
		return
	}

	var created node.Rev
	var uuid string
	if after != nil {
		created, uuid = after.Created, after.UUID
	}
	Each(r, created, uuid, func(p *inventory.Port) bool { return !wanted(p) || fn(p) })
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
