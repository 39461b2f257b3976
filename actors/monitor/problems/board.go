// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"cmp"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/inventory/health"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// stampKey is rewritten with each change, so that one look shows whether there was any.
var stampKey = fact.HealthStamp.Key()

func keyOf(uuid string) persistence.Key { return fact.Health.KeyOf(uuid) }

func bytesOf(r persistence.Record) []byte {
	data, _ := r.Value.([]byte)
	return data
}

// Config is what a Board needs besides its store.
type Config struct {
	Host    string                // this conductor's name
	Enabled func() bool           // whether machines are checked; if not, the records are stale and count for nothing
	Watched func(*node.Node) bool // whether a node has an owner that checks it
	// Topic returns the subject prefix of notifications, "" = none are published, and their notification_format.
	Topic func() (topic, format string)
}

// Board is the stored health of all nodes.
type Board struct {
	store persistence.Store
	cfg   Config
}

// NewBoard returns the board of a store. It reads nothing yet.
func NewBoard(store persistence.Store, cfg Config) *Board { return &Board{store, cfg} }

// stored returns a node's record in its stored form; nil = it has none that counts.
func (b *Board) stored(n *node.Node, enabled bool) []byte {
	if !enabled {
		return nil
	}
	r, _ := b.store.Get(keyOf(n.UUID))
	if r.Rev < n.Created { // it is that of a deleted node with the same UUID
		return nil
	}
	return bytesOf(r)
}

// brief summarizes a node's stored record. A check that nobody keeps current does not count (M2).
func (b *Board) brief(n *node.Node, data []byte) health.Brief {
	brief := health.BriefOf(data)
	if brief.Health(n) == node.HealthOK && !b.cfg.Watched(n) {
		brief.Coverage = health.NotChecked
	}
	return brief
}

// OpenProblems returns the problems of a node that have not ended.
func (b *Board) OpenProblems(n *node.Node) []health.Problem {
	data := b.stored(n, b.cfg.Enabled())
	if health.BriefOf(data).Worst == "" {
		return nil
	}
	record, _ := health.Decode(data) // a damaged record has none
	return record.OpenProblems()
}

// HealthOf returns one of health.States.
func (b *Board) HealthOf(n *node.Node) string {
	return b.brief(n, b.stored(n, b.cfg.Enabled())).Health(n)
}

// changedAt returns the revision of the last change to any node's health.
func (b *Board) changedAt() node.Rev {
	stamp, _ := b.store.Get(stampKey)
	return stamp.Rev
}

// Report lists the problems that match, of the nodes that pass a filter. Each cause lists at most limit of them singly.
func (b *Board) Report(filter func(*node.Node) bool, match func(health.Problem) bool, limit int) health.Report {
	var tally health.Tally
	enabled := b.cfg.Enabled()
	b.store.Nodes(nil, func(n *node.Node) bool {
		if !filter(n) {
			return true
		}
		data := b.stored(n, enabled)
		var open []health.Problem
		brief := b.brief(n, data)
		if brief.Worst != "" || health.HasGaps(data) {
			record, _ := health.Decode(data)
			if !health.LeftAlone(n) { // nobody keeps its gaps current
				tally.AddGaps(n, record.Gaps)
			}
			open = slices.DeleteFunc(record.OpenProblems(), func(p health.Problem) bool { return !match(p) })
		}
		tally.Add(n, brief, open, limit)
		return true
	})
	report := tally.Report(limit)
	report.Enabled = enabled
	return report
}

// each calls fn for every record whose node exists.
func (b *Board) each(fn func(n *node.Node, data []byte)) {
	if !b.cfg.Enabled() {
		return
	}
	for uuid, r := range fact.Health.Records(b.store) {
		if n, ok := b.store.Node(uuid); ok && r.Rev >= n.Created {
			fn(n, bytesOf(r))
		}
	}
}

// Count counts all nodes by their health, and by the worst of their problems that nobody has acknowledged.
func (b *Board) Count() (nodes, unheeded map[string]int) {
	nodes, unheeded = map[string]int{health.Unknown: b.store.Len(persistence.KindNode)}, map[string]int{}
	b.each(func(n *node.Node, data []byte) {
		brief := b.brief(n, data)
		nodes[health.Unknown]--
		nodes[brief.Health(n)]++
		unheeded[brief.Unheeded]++
	})
	return nodes, unheeded
}

// KeptOut returns the UUIDs of the free nodes that allocations must not get: the critical ones, up to a percentage of all nodes. Beyond
// that, a common cause or a false alarm is more likely than so many defects, and those that broke first are kept out.
func (b *Board) KeptOut(percent int) map[string]bool {
	type critical struct {
		uuid  string
		data  []byte
		since time.Time
	}
	var all []critical
	b.each(func(n *node.Node, data []byte) {
		if health.BriefOf(data).Worst == node.HealthCritical && node.Free(n) {
			all = append(all, critical{uuid: n.UUID, data: data})
		}
	})
	if most := (b.store.Len(persistence.KindNode)*percent + 99) / 100; len(all) > most {
		for i := range all {
			if record, _ := health.Decode(all[i].data); len(record.Problems) > 0 {
				all[i].since = record.Problems[0].Changed // the oldest of its worst
			}
		}
		slices.SortFunc(all, func(a, b critical) int { return cmp.Or(a.since.Compare(b.since), cmp.Compare(a.uuid, b.uuid)) })
		all = all[:most]
	}
	out := make(map[string]bool, len(all))
	for _, c := range all {
		out[c.uuid] = true
	}
	return out
}
