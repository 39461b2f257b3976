// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import "ferrite/node"

// Account says for whom a record counts (A5). The zero value stands for the system scope, whose records are not counted.
type Account struct {
	Owner  string
	Lessee string // "" = no other project can write the record
}

// AccountOf returns the account of a node and of its ports, port groups and volume records. The lessee of a node without an owner counts
// as its owner.
func AccountOf(n *node.Node) Account {
	if n.PlacedOwner == "" || n.PlacedOwner == n.Lessee {
		return Account{Owner: n.Lessee}
	}
	return Account{Owner: n.PlacedOwner, Lessee: n.Lessee}
}

// Amount sums up some records.
type Amount struct {
	Weight int // see the function Weight
	Nodes  int
}

// Usage is what the owner of an account stores.
type Usage struct {
	Own      Amount // what it has not leased out
	Leased   Amount // what it has leased out
	ToLessee Amount // the part of Leased that the account's lessee has
}

// UsageReader tells what projects store.
type UsageReader interface {
	// Usage reads sums that the local replica keeps up to date.
	Usage(a Account) Usage
}
