// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"ferrite/node/inventory/hostaddr"
)

// maxMisses is by how many the rows that are compared twice may outnumber the settled ones, before a Sieve gives up.
const maxMisses = 1000

// Sieve compares rows with their nodes while those are read, so that a large fleet is never held whole. Where a row gives neither a
// change nor a message, it drops most of both, and [PlanUpdate] only counts the row. All other rows are left to PlanUpdate.
type Sieve struct {
	options UpdateOptions
	rows    map[string][]*Record // by uuid, or else by name
	misses  int
}

// NewSieve takes the arguments that PlanUpdate will get.
func NewSieve(records []Record, options UpdateOptions) *Sieve {
	options.Cards = func(string) (hostaddr.Cards, error) { return hostaddr.Cards{}, errors.ErrUnsupported } // only an edit needs them
	s := &Sieve{options: options, rows: map[string][]*Record{}}
	if checkColumns(records, options.Defaults) != nil { // PlanUpdate needs all values to explain that
		return s
	}
	for i, r := range records {
		key := cmp.Or(strings.ToLower(words(r.Values["uuid"])), words(r.Values["name"]))
		s.rows[key] = append(s.rows[key], &records[i])
	}
	return s
}

// Pass takes a node with its ports and its hardware.
func (s *Sieve) Pass(n *Stored) {
	rows := slices.Concat(s.rows[n.UUID], s.rows[n.Name])
	delete(s.rows, n.UUID)
	delete(s.rows, n.Name)
	if len(rows) != 1 || s.misses > maxMisses {
		return
	}

	u, trial := newUpdater([]*Stored{n}, s.options), *rows[0] // a comparison may give its record other values
	row, _ := u.match(&trial)                                 // PlanUpdate reports the error
	if row == nil || row.compare() != nil || len(row.Differences)+len(row.emptied)+len(u.found.texts)+len(u.notes.texts) > 0 {
		s.misses++
		return
	}
	s.misses--

	r, kept := rows[0], map[string]any{}
	for _, key := range []string{"uuid", "name", StampColumn} {
		kept[key] = strings.Clone(words(r.Values[key])) // a cell holds on to its whole line
	}
	r.Values, r.markCells, r.settled, r.agrees = kept, nil, true, u.Agreeing > 0
	n.Fields, n.ports = map[string]any{"serial": n.Fields["serial"]}, nil
}
