// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"sync"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
)

// Bounds of the questions that a dry run puts to BMCs.
const (
	maxWriteLooks = 64
	writeLookWait = 5 * time.Second
)

// findWrites asks the BMCs of a small power request for firmware writes, and returns one sign for each target (P12). Only a dry run
// does, because a real power-off may be urgent.
func (f forecast) findWrites(targets []inventory.JobTarget) []node.WriteSign {
	signs := make([]node.WriteSign, len(targets))
	if !f.spec.DryRun || f.spec.Verb != inventory.JobPower || len(targets) > maxWriteLooks {
		return signs
	}

	ctx, cancel := context.WithTimeout(context.Background(), writeLookWait)
	defer cancel()
	f.r.leave()

	var wg sync.WaitGroup
	for i, t := range targets {
		if !f.cutsPower(t.UUID) {
			continue
		}
		wg.Go(func() {
			reply, err := f.r.s.cfg.Commands.Do(ctx, t.UUID, node.Meta{Rank: node.RankBulk}, node.GetFirmwareWrite{})
			write, _ := reply.(node.FirmwareWrite)
			if err != nil && ctx.Err() != nil {
				write.Sign = node.WriteUnreadable
			}
			signs[i] = write.Sign
		})
	}
	wg.Wait()
	return signs
}

// cutsPower reports whether a node would accept the caller's request, and lose its power by it.
func (f forecast) cutsPower(uuid string) bool {
	n := f.find(uuid)
	if n == nil {
		return false
	}
	l, err := f.of(n)
	return err == nil && l.CutsPower()
}
