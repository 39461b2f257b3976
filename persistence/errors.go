// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"errors"
	"fmt"

	"ferrite/node"
)

// Conflict says that a condition did not hold: the record has changed. Cur is the current record; Cur.Rev 0 = absent.
type Conflict struct{ Cur Record }

func (c *Conflict) Error() string {
	return fmt.Sprintf("record %d/%s changed meanwhile: it is at revision %d", c.Cur.Kind, c.Cur.ID, c.Cur.Rev)
}

// NotUnique says that another record holds a unique key. The API answers 409.
type NotUnique struct {
	Uniq   string // "name/rack1"
	Holder Key
}

func (e *NotUnique) Error() string {
	return fmt.Sprintf("%q is taken by record %d/%s", e.Uniq, e.Holder.Kind, e.Holder.ID)
}

// Errors of the store.
var (
	ErrNoQuorum      = errors.New("no quorum of the log: nothing can be written now, try again")
	ErrUnknown       = errors.New("the outcome of the write is not known: read the record before trying again")
	ErrDiskLow       = errors.New("the disk is nearly full: writes are refused until there is room")
	ErrNoCondition   = errors.New("a transaction that changes records needs at least one condition (L2)")
	ErrUnreadable    = errors.New("the transaction holds what could not be read back from the log")
	ErrTooBig        = errors.New("the change is too large for the log")
	ErrVersionTooLow = errors.New("the cluster version is too low")
	ErrLargeGone     = errors.New("the large value is no longer stored")
	ErrCompacted     = errors.New("the log no longer reaches back that far: read everything and start a new watch")
	ErrClosed        = errors.New("the store is closed")
)

// ErrDamaged is the answer of a store that has found damage in its state. It is a kind of ErrClosed: the process is about to restart.
var ErrDamaged = fmt.Errorf("%w, because its data is damaged: this conductor restarts to repair it; ask another one, or try again in a moment", ErrClosed)

// OutcomeOf says what became of a request whose commit has failed with err.
func OutcomeOf(err error) node.Outcome {
	switch {
	case errors.Is(err, ErrUnknown):
		return node.NotKnown
	case errors.Is(err, ErrNoQuorum):
		return node.NotDone
	default:
		return node.NotStated
	}
}
