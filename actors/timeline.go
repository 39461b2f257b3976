// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"strconv"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// recordTimeline adds what a decision does to the node's timeline, in the same log entry.
// The records form a ring, so the timeline is bounded without a cleanup task.
func (a *nodeActor) recordTimeline(tx *persistence.Tx, p *pending) {
	if p.d.Delete {
		tx.DelPrefix = append(tx.DelPrefix, persistence.Key{Kind: persistence.KindTimeline, ID: a.uuid + "/"})
		return
	}
	slots := a.f.cfg.History.Timeline
	if slots <= 0 || p.bare() {
		return
	}
	var meta node.Meta
	var msg node.Msg
	if p.c != nil {
		meta, msg = p.c.meta, p.c.msg
	} else if p.o != nil {
		msg = p.o.msg
	}
	n := p.d.Node
	record := inventory.Timeline(a.n, n, meta, msg, a.f.cfg.Clock().UTC())
	if record == nil {
		return
	}
	key := persistence.Key{Kind: persistence.KindTimeline, ID: a.uuid + "/" + strconv.FormatUint(n.TimelineSeq%uint64(slots), 10)}
	n.TimelineSeq++
	tx.Put = append(tx.Put, persistence.Put{Key: key, Value: record})
}
