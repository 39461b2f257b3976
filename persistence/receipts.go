// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
)

const receiptContent = "secret" // the store seals the value under this key (node.SecretKey)

// AddReceipt makes tx store a receipt, and fail with a *Conflict if another one has come first (R6). It does nothing for nil.
func AddReceipt(tx *Tx, r *node.Receipt) {
	if r == nil {
		return
	}

	key := Key{Kind: KindReceipt, ID: r.ID}
	tx.If = append(tx.If, Cond{Key: key, Rev: r.Replaces})
	tx.Put = append(tx.Put, Put{Key: key, Value: &inventory.Receipt{
		UUID: r.ID, Account: r.Account, Sealed: map[string]any{receiptContent: r.Content}, CreatedAt: time.Now().UTC(),
	}})
}

// ReadReceipt returns the content of a stored receipt, and its revision; 0 = there is none.
func ReadReceipt(from Reader, id string) (content string, _ node.Rev) {
	stored, found := One[inventory.Receipt](from, id)
	if !found {
		return "", 0
	}
	content, _ = stored.Sealed[receiptContent].(string)
	return content, stored.Rev
}

// RefuseRepeat returns a *node.Error if another request has stored its receipt first. The API then answers from that receipt.
func RefuseRepeat(from Reader, r *node.Receipt) error {
	if r == nil {
		return nil
	}
	if _, rev := ReadReceipt(from, r.ID); rev == r.Replaces {
		return nil
	}
	return &node.Error{Op: "request", Kind: node.Exists, Text: "Another request with this Idempotency-Key was answered meanwhile: send it again."}
}
