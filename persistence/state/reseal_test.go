// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"testing"

	"ferrite/node"
	"ferrite/persistence"
)

// Resealing does not overwrite a concurrent write.
func TestResealPassesChanges(t *testing.T) {
	r := goldenReplica(t)
	k := persistence.Key{Kind: persistence.KindNode, ID: "u"}
	put := func(rev node.Rev, e *Entry) {
		if out := r.Apply([]LogEntry{{Rev: rev, Data: e.Encode()}})[0]; out.Err != nil {
			t.Fatal(out.Err)
		}
	}
	write := func(rev, was node.Rev, pw string) *Entry {
		e, err := r.Codec.Prepare(persistence.Tx{If: []persistence.Cond{{Key: k, Rev: was}}, Put: []persistence.Put{{Key: k, Value: &node.Node{UUID: "u", DriverInfo: map[string]any{"ipmi_password": pw}}}}})
		if err != nil {
			t.Fatal(err)
		}
		put(rev, e)
		return e
	}
	first := write(1, 0, "one")
	write(2, 1, "two")
	late := &Entry{Reseal: true, Conds: []persistence.Cond{{Key: k, Rev: 1}}, Puts: first.Puts}
	put(3, late)
	l, err := r.Load(r.store.Storage)
	if err != nil {
		t.Fatal(err)
	}
	got := l.x.get(k)
	if n := got.Value.(*node.Node); n.DriverInfo["ipmi_password"] != "two" || got.Rev != 2 {
		t.Errorf("the storage holds %v of revision %d, wanted what was written at 2", n.DriverInfo, got.Rev)
	}
	if back, err := DecodeEntry(late.Encode()); err != nil || !back.Reseal || len(back.Puts) != 1 || late.Encode()[0] != 2 || first.Encode()[0] != 1 {
		t.Errorf("an entry that seals anew comes back as %+v, %v", back, err)
	}
}
