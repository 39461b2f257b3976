// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fact

import (
	"context"
	"encoding/json"
	"errors"

	"ferrite/node"
	"ferrite/persistence"
)

// Store is what a single record needs of the log.
type Store interface {
	Get(persistence.Key) (persistence.Record, bool)
	Commit(context.Context, persistence.Tx) (node.Rev, error)
}

// Scanner also lists records.
type Scanner interface {
	Store
	Scan(k persistence.Kind, prefix string, fn func(persistence.Record) bool)
}

// ErrTooLarge says that a value would exceed its bound.
var ErrTooLarge = errors.New("the record would be too large")

// Commit commits what plan returns, unless that changes no record. A conflict brings the replica up to date, so plan is asked again.
func Commit(ctx context.Context, s Store, plan func() (persistence.Tx, error)) error {
	for {
		tx, err := plan()
		if err != nil || len(tx.Put)+len(tx.Del) == 0 {
			return err
		}

		_, err = s.Commit(ctx, tx)
		if !errors.As(err, new(*persistence.Conflict)) {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
}

// Put adds a value in JSON to tx, on the condition that its record still has a revision; 0 = it must not exist.
func Put(tx *persistence.Tx, key persistence.Key, rev node.Rev, value any) error {
	text, err := json.Marshal(value)
	tx.If = append(tx.If, persistence.Cond{Key: key, Rev: rev})
	tx.Put = append(tx.Put, persistence.Put{Key: key, Value: text})
	return err
}

// Delete adds the deletion of a record to tx, on the condition that it has not changed.
func Delete(tx *persistence.Tx, r persistence.Record) {
	tx.If = append(tx.If, persistence.Cond{Key: r.Key, Rev: r.Rev})
	tx.Del = append(tx.Del, r.Key)
}
