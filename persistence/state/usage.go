// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// tally sums up the weights of the projects' records (A5). It is derived from the records, in whatever order they come, and is not stored.
type tally struct {
	accounts map[persistence.Account]persistence.Amount
	leased   map[string]persistence.Amount  // by owner: the sum of its accounts that have a lessee
	nodes    map[string]persistence.Account // by UUID, of the nodes that count for a project
	parts    map[string]int                 // by the UUID of a node: the weight of the records that belong to it
}

func newTally() tally {
	return tally{
		accounts: map[persistence.Account]persistence.Amount{},
		leased:   map[string]persistence.Amount{},
		nodes:    map[string]persistence.Account{},
		parts:    map[string]int{},
	}
}

// Usage implements Store.
func (r *Replica) Usage(a persistence.Account) persistence.Usage {
	r.mu.RLock()
	defer r.mu.RUnlock()

	t := &r.x.tally
	u := persistence.Usage{Own: t.accounts[persistence.Account{Owner: a.Owner}], Leased: t.leased[a.Owner]}
	if a.Lessee != "" {
		u.ToLessee = t.accounts[a]
	}
	return u
}

// accountOf returns the account of a record that names its project itself.
func accountOf(value any) persistence.Account {
	switch v := value.(type) {
	case *node.Node:
		return persistence.AccountOf(v)
	case *inventory.Allocation:
		return persistence.Account{Owner: v.PlacedOwner}
	case *inventory.Runbook:
		return persistence.Account{Owner: v.PlacedOwner}
	default:
		return persistence.Account{}
	}
}

// add weighs and counts a record. A part of a node is always weighed, because a project may get that node later.
func (t *tally) add(r *Stored) {
	_, isPart := r.ownedBy()
	if isPart || accountOf(r.Value).Owner != "" {
		r.weight = int32(persistence.Weight(r.value()))
	}
	t.count(r, +1)
}

// remove undoes add.
func (t *tally) remove(r *Stored) { t.count(r, -1) }

func (t *tally) count(r *Stored, sign int) {
	if r.weight == 0 {
		return
	}

	account := accountOf(r.Value)
	change := persistence.Amount{Weight: sign * int(r.weight)}
	part, isPart := r.ownedBy()
	switch {
	case isPart:
		account = t.nodes[part.node]
		setOrDelete(t.parts, part.node, t.parts[part.node]+change.Weight)
	case r.Key.Kind == persistence.KindNode:
		change.Weight += sign * t.parts[r.Key.ID]
		change.Nodes = sign
		if sign > 0 {
			t.nodes[r.Key.ID] = account
		} else {
			delete(t.nodes, r.Key.ID)
		}
	}

	if account.Owner != "" {
		setOrDelete(t.accounts, account, sumOf(t.accounts[account], change))
	}
	if account.Lessee != "" {
		setOrDelete(t.leased, account.Owner, sumOf(t.leased[account.Owner], change))
	}
}

func sumOf(a, b persistence.Amount) persistence.Amount {
	return persistence.Amount{Weight: a.Weight + b.Weight, Nodes: a.Nodes + b.Nodes}
}

// setOrDelete keeps zero values out of a map, so that nothing stays of what was deleted.
func setOrDelete[K, V comparable](m map[K]V, key K, value V) {
	var zero V
	if value == zero {
		delete(m, key)
		return
	}
	m[key] = value
}
