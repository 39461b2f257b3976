// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"testing"

	"ferrite/persistence"
	"ferrite/persistence/storetest"
)

// Any input from the log, a peer or a user's file is either decoded or refused.
func FuzzEntry(f *testing.F) {
	e := &Entry{
		Conds: []persistence.Cond{{Key: persistence.Key{Kind: persistence.KindNode, ID: "a"}, Rev: 7}}, Dels: []persistence.Key{{Kind: persistence.KindPort, ID: "b"}}, prefix: []persistence.Key{{Kind: persistence.KindHistory, ID: "a/"}},
		Puts: []EntryPut{{Key: persistence.Key{Kind: persistence.KindSetting, ID: "x"}, uniq: []string{"name/x"}, Data: []byte("y")}}, events: []persistence.Event{{Subject: "s", Node: "n", Body: []byte("{}")}},
		Trim: &Trim{rev: 3, index: 1},
	}
	f.Add(e.Encode())
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, b []byte) {
		e, err := DecodeEntry(b)
		if err != nil {
			return
		}
		again, err := DecodeEntry(e.Encode())
		if err != nil || len(again.Puts) != len(e.Puts) || len(again.Conds) != len(e.Conds) || len(again.events) != len(e.events) {
			t.Fatalf("what was read cannot be written and read again: %v", err)
		}
	})
}

func FuzzBackup(f *testing.F) {
	r := goldenReplica(f)
	e, err := r.Codec.Prepare(storetest.GoldenTx())
	if err != nil {
		f.Fatal(err)
	}
	r.Apply([]LogEntry{{Rev: 7, Data: e.Encode()}})
	f.Add(copied(f, r))
	f.Fuzz(func(_ *testing.T, b []byte) {
		_, _ = ReadBackup(bytes.NewReader(b), func(_, _ []byte) error { return nil })
	})
}
