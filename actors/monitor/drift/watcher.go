// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drift

import (
	"sync"
	"sync/atomic"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/baseline"
	"ferrite/persistence"
)

// Watcher is the baselines of a store, and how its nodes compare with them.
type Watcher struct {
	store persistence.Store
	known atomic.Pointer[catalog]

	compiling sync.Mutex // held while known is replaced, so that all callers share the work of one change

	registries persistence.Registries // cleared by each count
	turn       chan struct{}          // held while all nodes are compared, so that this is not done twice at once
	compared   atomic.Pointer[pass]   // nil = they never were

	mu       sync.Mutex // guards verdicts and lists
	verdicts map[string]verdict
	lists    map[uint64]*findingList // those of the verdicts, by their hash
}

// verdict is the comparison of one version of a node with one version of a baseline. A node's other records change only together with it (S2).
type verdict struct {
	rev      node.Rev
	digest   string
	state    baseline.State
	findings *findingList
	times    baseline.Times
}

// New returns the watcher of a store. It reads nothing yet.
func New(store persistence.Store) *Watcher {
	return &Watcher{store: store, turn: make(chan struct{}, 1), verdicts: map[string]verdict{}, lists: map[uint64]*findingList{}}
}

// Reading reads a node's records from the disk. Its BIOS settings cost most of the time.
func (w *Watcher) Reading(n *node.Node, withSettings bool) baseline.Reading {
	firmware, _ := persistence.One[inventory.Firmware](w.store, n.UUID)
	var bios *inventory.BIOS
	if withSettings {
		bios = w.store.StoredBIOS(n.UUID, &w.registries)
	}
	return baseline.ReadingOf(n, firmware, bios)
}

// judge compares a node with the baselines that select it, of which there is at least one.
func (w *Watcher) judge(n *node.Node, selecting baseline.Set) verdict {
	if len(selecting) > 1 {
		return w.newVerdict([]baseline.Finding{baseline.Conflict(selecting)})
	}
	b := selecting[0]
	w.mu.Lock()
	v, ok := w.verdicts[n.UUID]
	w.mu.Unlock()
	if ok && v.rev == n.Rev && v.digest == b.Digest {
		return v
	}
	r := w.Reading(n, len(b.BIOS) > 0)
	v = w.newVerdict(b.Compare(r))
	v.rev, v.digest, v.times = n.Rev, b.Digest, r.Times
	w.mu.Lock()
	defer w.mu.Unlock()
	w.verdicts[n.UUID] = v
	return v
}

// readAt returns the time of the oldest reading behind a verdict, or of a later one that has confirmed it.
func (w *Watcher) readAt(n *node.Node, b *baseline.Compiled, v verdict) time.Time {
	c := confirmationOf(w.store, n.UUID)
	if c.at.After(v.times.Firmware) && !v.times.Firmware.IsZero() {
		v.times.Firmware = c.at
	}
	if c.at.After(v.times.Settings) && c.settings == b.SettingsKey {
		v.times.Settings = c.at
	}
	return b.ReadAt(v.times)
}

// NamesOf returns the names of the baselines that select a node.
func (w *Watcher) NamesOf(n *node.Node) []string { return w.Set().Of(n).Names() }

// DriftOf returns a node's state; "" = no baseline selects it.
func (w *Watcher) DriftOf(n *node.Node) string {
	selecting := w.Set().Of(n)
	if len(selecting) == 0 {
		return ""
	}
	return string(w.judge(n, selecting).state)
}

// Changes returns what applying a baseline would do to a node.
func (w *Watcher) Changes(n *node.Node, b *baseline.Compiled) baseline.Changes {
	return b.ChangesOf(w.Reading(n, false).Components, w.judge(n, baseline.Set{b}).findings.values())
}

// Report compares the nodes that pass a filter with some of the baselines.
func (w *Watcher) Report(drivers node.Drivers, shown baseline.Set, filter func(*node.Node) bool) baseline.Report {
	report, all := baseline.Report{Baselines: []baseline.Drift{}}, w.Set()
	alike := map[string]map[*findingList]*baseline.Alike{}
	for _, b := range shown {
		alike[b.Name] = map[*findingList]*baseline.Alike{}
	}
	var children []*node.Node
	w.store.Nodes(nil, func(n *node.Node) bool {
		if n.ParentNode != "" {
			children = append(children, n)
		}
		if !filter(n) {
			return true
		}
		selecting := all.Of(n)
		if len(selecting) == 0 {
			report.Uncovered++
		}
		for _, b := range selecting {
			if groups := alike[b.Name]; groups != nil {
				v := w.judge(n, selecting)
				if groups[v.findings] == nil {
					groups[v.findings] = &baseline.Alike{}
				}
				groups[v.findings].Add(n, w.readAt(n, b, v))
			}
		}
		return true
	})
	feeders := baseline.FeedersOf(children, w.store.Node)
	for _, b := range shown {
		tally := baseline.NewTally(b, drivers, feeders)
		for findings, nodes := range alike[b.Name] {
			tally.Add(nodes, findings.values())
		}
		report.Baselines = append(report.Baselines, tally.Drift())
	}
	return report
}
