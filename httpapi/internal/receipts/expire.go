// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package receipts

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// MaxCount is the number of receipts above which some are deleted before their age.
const MaxCount = 100_000

const (
	maxAge     = 24 * time.Hour
	countEvery = 30 * time.Second
	scanEvery  = time.Hour // a scan reads all receipts from the disk
	batchSize  = 500       // deletions in one entry, each of which takes two of its 1,024 parts
)

// Expire deletes the receipts that are too old, or more than maxCount, until ctx ends.
func Expire(ctx context.Context, store persistence.Store, maxCount int, log *slog.Logger) {
	var scanned time.Time
	for ctxtime.Sleep(ctx, ctxtime.ToBeat(countEvery)) {
		if store.Len(persistence.KindReceipt) <= maxCount && time.Since(scanned) < scanEvery {
			continue
		}
		scanned = time.Now()

		expired, young := scan(store)
		for account, early := range surplus(young, maxCount) {
			log.Warn("there are too many idempotency keys, so the account's oldest are forgotten early",
				"account", account, "keys", len(early), "limit", maxCount)
			expired = append(expired, early...)
		}

		if err := remove(ctx, store, expired); err != nil && ctx.Err() == nil {
			log.Warn("old idempotency keys are deleted later", "error", err)
		}
	}
}

// byAccount holds receipts with their revisions.
type byAccount map[string][]persistence.Cond

func scan(store persistence.Store) (expired []persistence.Cond, young byAccount) {
	young = byAccount{}
	store.Scan(persistence.KindReceipt, "", func(r persistence.Record) bool {
		receipt, version := r.Value.(*inventory.Receipt), persistence.Cond{Key: r.Key, Rev: r.Rev}
		if time.Since(receipt.CreatedAt) > maxAge {
			expired = append(expired, version)
		} else {
			young[receipt.Account] = append(young[receipt.Account], version)
		}
		return true
	})
	return expired, young
}

// surplus picks the oldest receipts of the accounts that have the most, if there are more than maxCount (A5). It frees
// a tenth of the room, so that the next scan is not due at once.
func surplus(young byAccount, maxCount int) byAccount {
	var accounts []string
	total := 0
	for account, own := range young {
		accounts = append(accounts, account)
		total += len(own)
	}
	if total <= maxCount {
		return nil
	}

	slices.SortFunc(accounts, func(a, b string) int { return len(young[a]) - len(young[b]) })
	picked, room := byAccount{}, maxCount-maxCount/10
	for i, account := range accounts {
		own := young[account]
		kept := min(len(own), room/(len(accounts)-i))
		room -= kept
		if kept < len(own) {
			slices.SortFunc(own, func(a, b persistence.Cond) int { return cmp.Compare(b.Rev, a.Rev) })
			picked[account] = own[kept:]
		}
	}
	return picked
}

func remove(ctx context.Context, store persistence.Store, receipts []persistence.Cond) error {
	for batch := range slices.Chunk(receipts, batchSize) {
		tx := persistence.Tx{If: batch}
		for _, receipt := range batch {
			tx.Del = append(tx.Del, receipt.Key)
		}
		if _, err := store.Commit(ctx, tx); err != nil {
			return err
		}
	}
	return nil
}
