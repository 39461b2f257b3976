// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drift

import (
	"hash/maphash"
	"slices"
	"unique"

	"ferrite/node/inventory/baseline"
)

// findingList is the findings of a node, and is immutable. Nodes share equal lists, and lists share equal findings, because in a fleet
// with mixed versions hardly two lists are alike.
type findingList struct {
	hash uint64
	all  []unique.Handle[baseline.Finding]
}

var listSeed = maphash.MakeSeed()

func (w *Watcher) newVerdict(findings []baseline.Finding) verdict {
	list := &findingList{all: make([]unique.Handle[baseline.Finding], len(findings))}
	var h maphash.Hash
	h.SetSeed(listSeed)
	for i, f := range findings {
		list.all[i] = unique.Make(f)
		maphash.WriteComparable(&h, list.all[i])
	}
	list.hash = h.Sum64()
	w.mu.Lock()
	defer w.mu.Unlock()
	if known := w.lists[list.hash]; known != nil && slices.Equal(known.all, list.all) {
		list = known
	}
	w.lists[list.hash] = list
	return verdict{state: baseline.StateOf(findings), findings: list}
}

func (l *findingList) values() []baseline.Finding {
	findings := make([]baseline.Finding, len(l.all))
	for i, f := range l.all {
		findings[i] = f.Value()
	}
	return findings
}

// forget drops the verdicts of the nodes that are not selected, and the lists that no verdict has.
func (w *Watcher) forget(selected map[string]bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	clear(w.lists)
	for uuid, v := range w.verdicts {
		if selected[uuid] {
			w.lists[v.findings.hash] = v.findings
		} else {
			delete(w.verdicts, uuid)
		}
	}
}
