// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package erasures

import (
	"fmt"

	"ferrite/node"
	"ferrite/persistence"
)

// The bounds of one page's work and size.
const (
	mostRead  = 20_000
	mostDisks = 10_000
)

// markerDigits is how much of a node's UUID a marker may reveal to a caller who does not get its records.
const markerDigits = 3

// Put returns the write of a record. The keys of a node sort by time.
func Put(e *node.Erasure) persistence.Put {
	id := fmt.Sprintf("%s/%020d-%s", e.NodeUUID, e.FinishedAt.UnixNano(), e.UUID)
	return persistence.Put{Key: persistence.Key{Kind: persistence.KindErasure, ID: id}, Value: e}
}

// Query chooses a page.
type Query struct {
	Node   string // a UUID; "" = all nodes
	Marker string // as the page before has returned it
	Limit  int
	Wants  func(*node.Erasure) bool
}

// Page returns records in the order of their keys, and the marker of the next page; "" = there is none. A page may be short or
// empty although others follow.
func Page(store persistence.Store, q Query) (page []*node.Erasure, next string) {
	read, disks, last := 0, 0, ""
	store.ScanFrom(persistence.KindErasure, q.Node, q.Marker, func(r persistence.Record) bool {
		digits := r.ID[:min(markerDigits, len(r.ID))]
		if read++; read > mostRead && digits != last {
			next = digits
			return false
		}
		last = digits

		e := r.Value.(*node.Erasure)
		if !q.Wants(e) {
			return true
		}
		if len(page) == q.Limit || disks >= mostDisks {
			next = r.ID
			return false
		}
		page = append(page, e)
		disks += len(e.Disks)
		return true
	})
	return page, next
}
