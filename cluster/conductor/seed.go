// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	"ferrite/node"
	"ferrite/persistence"
)

// seedBatch keeps an entry of seeded nodes far below the log's 512 KB.
const seedBatch = 64

// Seed stores count nodes as if they had been enrolled, verified and made available with their power off, many to an
// entry, and activates them. It is for benches: enrolling 50,000 nodes one by one measures something else.
// With a nil identity, the nodes learn their machines in the background (I1).
func (c *Conductor) Seed(ctx context.Context, driver string, count int, info func(i int) (string, map[string]any), identity func(i int) node.Identity) error {
	now := time.Now().UTC()
	h, ok := c.catalog.Types.Find(driver)
	if !ok {
		return fmt.Errorf("there is no hardware type %q", driver)
	}
	in := map[string]string{}
	for _, kind := range node.InterfaceKinds {
		in[kind] = c.cfg.Policy.Default(h, kind)
	}
	for from := 0; from < count; from += seedBatch {
		var tx persistence.Tx
		for i := from; i < min(from+seedBatch, count); i++ {
			name, di := info(i)
			n := &node.Node{
				UUID: uuid.NewString(), Name: name, Driver: driver, DriverInfo: di, Interfaces: in, ConductorGroup: c.cfg.Group,
				Properties: map[string]any{"cpu_arch": "x86_64", "vendor": "intel corporation"}, PowerState: node.PowerOff,
				ProvisionState: node.Available, CreatedAt: now, ProvisionUpdatedAt: now, Outer: 1, ResourceClass: c.cfg.Policy.ResourceClass,
				Owner: node.Owner{Name: c.cfg.Name, Incarnation: c.incarnation, Epoch: 1},
			}
			if identity != nil {
				n.Machine = &node.KnownMachine{Identity: identity(i), Source: c.catalog.SourceOf(n)}
			}
			key := persistence.Key{Kind: persistence.KindNode, ID: n.UUID}
			tx.If = append(tx.If, persistence.Cond{Key: key})
			tx.Put = append(tx.Put, persistence.Put{Key: key, Value: n, Uniq: []string{"name/" + name}})
		}
		if _, err := c.store.Commit(ctx, tx); err != nil {
			return fmt.Errorf("seeding nodes: %w", err)
		}
	}
	c.fleet.Reconcile()
	return nil
}

// SeedHealth records all seeded machines as checked and well.
func (c *Conductor) SeedHealth(ctx context.Context) error { return c.healthChecks.Seed(ctx) }

// Activated counts the nodes that the power sweep knows.
func (c *Conductor) Activated() int { return c.fleet.Sweep().Len() }

// Round reads the power of all nodes once, as fast as window readings at a time allow, and waits for the answers.
func (c *Conductor) Round(ctx context.Context, window int64) int {
	return c.fleet.Sweep().Round(ctx, window)
}

// SweepFigures are the counters that a bench compares before and after a round.
type SweepFigures struct {
	Polls, Matches, Failures uint64
	Transactions             uint64 // accepted by the store
	LogReads                 uint64 // by the health checks
}

// SweepFigures returns the current counters.
func (c *Conductor) SweepFigures() SweepFigures {
	f := c.fleet.Stats()
	return SweepFigures{
		Polls: f.Polls, Matches: f.Matches, Failures: f.Failures, Transactions: c.store.Stats().Transactions, LogReads: c.healthChecks.LogReads.Load(),
	}
}
