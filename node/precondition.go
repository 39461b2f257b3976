// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "fmt"

// Precondition makes a request depend on the version of one record, as HTTP's If-Match does. The zero value always holds.
type Precondition struct {
	Kind    uint8  // the store's number for the kind of record
	UUID    string // of the record
	Version uint64 // Outer of a node (P7), Rev of any other record
}

// Check refuses a request unless the record has the wanted version. A deleted record has version 0.
func (p Precondition) Check(op string, version uint64) error {
	if p.UUID == "" || version == p.Version {
		return nil
	}
	return &Error{Op: op, Kind: PreconditionFailed, Text: fmt.Sprintf(
		`%s has changed: it is at version "%d", wanted "%d" (If-Match). Nothing was done; read it again.`, p.UUID, version, p.Version)}
}
