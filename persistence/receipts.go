// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"time"

	"ferrite/inventory"
	"ferrite/node"
)

const receiptContent = "secret" // the store seals the value under this key (node.SecretKey)

// AddReceipt makes tx store a receipt, and fail with a *Conflict if that exists (R6). It does nothing for nil.
func AddReceipt(tx *Tx, r *node.Receipt) {
	if r == nil {
		return
	}

	key := Key{Kind: KindReceipt, ID: r.ID}
	tx.If = append(tx.If, Cond{Key: key})
	tx.Put = append(tx.Put, Put{Key: key, Value: &inventory.Receipt{
		UUID: r.ID, Account: r.Account, Sealed: map[string]any{receiptContent: r.Content}, CreatedAt: time.Now().UTC(),
	}})
}

// ReadReceipt returns the content of a stored receipt.
func ReadReceipt(from Reader, id string) (content string, found bool) {
	stored, found := One[inventory.Receipt](from, id)
	if found {
		content, _ = stored.Sealed[receiptContent].(string)
	}
	return content, found
}

// RefuseRepeat returns a *node.Error if a request's receipt is stored already. The API then answers from that receipt.
func RefuseRepeat(from Reader, r *node.Receipt) error {
	if r == nil {
		return nil
	}
	if _, found := ReadReceipt(from, r.ID); !found {
		return nil
	}
	return &node.Error{Op: "request", Kind: node.Exists, Text: "A request with this Idempotency-Key was carried out."}
}
