// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nodefields

import (
	"maps"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/selector"
	"ferrite/persistence"
)

// Baselines answers the fields baseline and drift.
type Baselines interface {
	NamesOf(*node.Node) []string // of the baselines that select it
	DriftOf(*node.Node) string
}

// NewLookups adds the lookups that the API can make by itself to those of the conductor. baselines may be nil.
func NewLookups(conductors selector.Lookups, store persistence.Store, drivers func() node.Drivers, baselines Baselines) selector.Lookups {
	all := selector.Lookups{
		"mac": func(n *node.Node) []string { return macsOf(store, n) },
		"bmc": func(n *node.Node) []string {
			address, _ := n.DriverInfo[drivers().Of(n, "power").Reach.Address].(string)
			return []string{withoutSecrets(address)}
		},
	}
	if baselines != nil {
		all["baseline"] = baselines.NamesOf
		all["drift"] = func(n *node.Node) []string { return []string{baselines.DriftOf(n)} }
	}
	maps.Copy(all, conductors)
	return all
}

// macsOf includes the addresses of bonds, because a switch sees those. The store has an index by node.
func macsOf(store persistence.Store, n *node.Node) []string {
	macs := store.PortAddresses(n.UUID)
	for _, group := range persistence.Of[inventory.Portgroup](store, n.UUID) {
		if group.Address != "" {
			macs = append(macs, strings.ToLower(group.Address))
		}
	}
	slices.Sort(macs)
	return slices.Compact(macs)
}

// withoutSecrets drops the login and the query of an address, which need not be a valid URL.
func withoutSecrets(address string) string {
	scheme, rest := "", strings.TrimSpace(address)
	if name, after, _ := strings.Cut(rest, "://"); strings.EqualFold(name, "http") || strings.EqualFold(name, "https") {
		scheme, rest = name+"://", after
	}
	start, end := strings.LastIndexByte(rest, '@')+1, strings.IndexAny(rest+"?", "?#")
	if start >= end { // it is empty, or the password cannot be told from the query
		return ""
	}
	return scheme + rest[start:end]
}
