// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package erasures

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"time"
	"unique"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/persistence"
)

// Limits say which records are kept. A zero field is no limit.
type Limits struct {
	Retention time.Duration `setting:"erasure_retention"`
	MaxBytes  int64         `setting:"erasure_max_mb*MB"`
}

const (
	// The records are trimmed after trimInterval, or once trimGrowth have been added.
	trimInterval = time.Hour
	trimGrowth   = 10_000

	// batch keeps a write below the log's limit of 1,024 parts in an entry.
	batch = 1000
)

// Keeper applies the limits.
type Keeper struct {
	Store  persistence.Store
	Limits Limits
	Logger *slog.Logger
}

// Run trims the records until ctx ends.
func (k Keeper) Run(ctx context.Context) error {
	var trimmed time.Time
	kept := 0
	for ctxtime.Sleep(ctx, time.Minute) {
		if time.Since(trimmed) < trimInterval && k.Store.Len(persistence.KindErasure) < kept+trimGrowth {
			continue
		}
		if err := k.Trim(ctx, time.Now()); err == nil {
			trimmed, kept = time.Now(), k.Store.Len(persistence.KindErasure)
		} else if ctx.Err() == nil {
			k.Logger.Warn("old records of erasures could not be deleted, trying again in a minute", "error", err)
		}
	}
	return nil
}

// Trim deletes the records that have expired, and then those that do not fit.
func (k Keeper) Trim(ctx context.Context, now time.Time) error {
	var expired []persistence.Cond
	var total int64
	k.Store.Scan(persistence.KindErasure, "", func(r persistence.Record) bool {
		e := r.Value.(*node.Erasure)
		if k.Limits.Retention > 0 && now.Sub(e.FinishedAt) > k.Limits.Retention {
			expired = append(expired, persistence.Cond{Key: r.Key, Rev: r.Rev})
		} else {
			total += sizeOf(r)
		}
		return ctx.Err() == nil
	})
	fits := k.Limits.MaxBytes == 0 || total <= k.Limits.MaxBytes
	if err := k.delete(ctx, expired); err != nil || fits {
		return err
	}

	excess := k.excess()
	k.Logger.Warn("records of erasures are deleted before their retention ends: raise erasure_max_mb", "records", len(excess))
	return k.delete(ctx, excess)
}

func sizeOf(r persistence.Record) int64 {
	value, _ := json.Marshal(r.Value) // it was decoded from JSON
	return int64(len(r.ID) + len(value))
}

// claim is a record's claim to space.
type claim struct {
	record     persistence.Cond
	at, size   int64
	holders    [3]unique.Handle[string] // its owner, its lessee within that, and its node within that
	cumulative int64                    // of its holder, up to and including itself
}

// excess returns the records beyond MaxBytes. Owners share the space evenly, as do the lessees of an owner and the nodes of a lessee. So
// only those who take the most lose records, and they lose their oldest.
func (k Keeper) excess() (beyond []persistence.Cond) {
	var claims []claim
	k.Store.Scan(persistence.KindErasure, "", func(r persistence.Record) bool {
		e := r.Value.(*node.Erasure)
		claims = append(claims, claim{
			record: persistence.Cond{Key: r.Key, Rev: r.Rev}, at: e.FinishedAt.UnixNano(), size: sizeOf(r),
			holders: [3]unique.Handle[string]{unique.Make(e.Owner), unique.Make(e.Former.Lessee), unique.Make(e.NodeUUID)},
		})
		return true
	})

	slices.SortFunc(claims, func(a, b claim) int { return cmp.Compare(b.at, a.at) })
	for depth := len(claim{}.holders); depth > 0; depth-- {
		taken := map[[3]unique.Handle[string]]int64{}
		for i, c := range claims {
			clear(c.holders[depth:])
			taken[c.holders] += c.size
			claims[i].cumulative = taken[c.holders]
		}
		slices.SortStableFunc(claims, func(a, b claim) int { return cmp.Compare(a.cumulative, b.cumulative) })
	}

	var total int64
	for _, c := range claims {
		if total += c.size; total > k.Limits.MaxBytes {
			beyond = append(beyond, c.record)
		}
	}
	return beyond
}

func (k Keeper) delete(ctx context.Context, records []persistence.Cond) error {
	for part := range slices.Chunk(records, batch) {
		tx := persistence.Tx{If: part[:1]} // records never change, so one stands for all
		for _, r := range part {
			tx.Del = append(tx.Del, r.Key)
		}
		if _, err := k.Store.Commit(ctx, tx); err != nil {
			return err
		}
	}
	return nil
}
