// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"testing"

	"ferrite/node"
	"ferrite/persistence"
)

func TestForgottenDeletionsAreNoSilentGap(t *testing.T) {
	r := &Replica{x: newIndex()}
	for i := range node.Rev(maxDeletions + 2) {
		r.deleted.add(i+1, persistence.Key{Kind: persistence.KindNode})
	}
	nodes := []persistence.Kind{persistence.KindNode}
	if _, ok := r.ChangedSince(nodes, 1, maxDeletions, 5); ok {
		t.Error("the deletion at revision 2 is forgotten, but the list claims to be whole")
	}
	if list, ok := r.ChangedSince(nodes, 2, maxDeletions, 5); !ok || len(list) != 5 || list[0].Rev != 3 {
		t.Errorf("got %v, %v; wanted revisions 3 to 7", list, ok)
	}
}
