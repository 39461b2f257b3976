// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"ferrite/persistence"
	"ferrite/persistence/harm"
	"ferrite/persistence/storage"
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
	f.Add(golden(f, "entry-v2.bin", nil))
	for _, b := range withFlips(golden(f, "entry-v3.bin", nil)) {
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		e, err := DecodeEntry(b)
		if err != nil {
			return
		}
		again, err := DecodeEntry(e.Encode())
		if err != nil || len(again.Puts) != len(e.Puts) || len(again.Conds) != len(e.Conds) || len(again.events) != len(e.events) {
			t.Fatalf("what was read cannot be written and read again: %v", err)
		}
		if len(e.large) > 0 && !reflect.DeepEqual(again.large, e.large) || again.Reseal != e.Reseal {
			t.Fatal("the operations on large values have changed")
		}
		r := NewReplica(goldenReplica(t).Codec, Bounds{}, storage.NewTree(), func(error) {})
		r.Apply([]LogEntry{{Rev: 1, Data: b}})
		for _, p := range e.Puts {
			r.Get(p.Key) // reads the large parts
		}
	})
}

// withFlips returns data, and copies with a flipped bit: at each of its first bytes, and then at growing distances.
func withFlips(data []byte) [][]byte {
	all := [][]byte{data}
	for at := 0; at < len(data); at += 1 + at/16 {
		all = append(all, harm.Flip(data, at))
	}
	return all
}

// A value is refused, or it keeps its references when it is written again.
func FuzzValue(f *testing.F) {
	e, err := DecodeEntry(golden(f, "entry-v3.bin", nil))
	if err != nil {
		f.Fatal(err)
	}
	for _, p := range e.Puts {
		for _, b := range withFlips(p.Data) {
			f.Add(byte(p.Key.Kind), b)
		}
		for _, text := range []string{"\x02", "\x02[]\n{}", "\x02[{}]\n{}", "\x01{\"Parts\":[]}", "\x01{\"StoredSteps\":{}}"} {
			f.Add(byte(p.Key.Kind), []byte(text))
		}
	}
	codec := goldenReplica(f).Codec
	f.Fuzz(func(t *testing.T, kind byte, b []byte) {
		k := persistence.Key{Kind: persistence.Kind(kind), ID: goldenLargeID}
		v, err := codec.Decode(k, b)
		if err != nil {
			return
		}
		refs := LargeRefs(k.Kind, v)
		if refs != nil && !hasRefs(k, b) {
			t.Fatal("a value of format 1 has references")
		}
		data, err := codec.Encode(k, v)
		if err != nil {
			return
		}
		again, err := codec.Decode(k, data)
		if err != nil || !slices.Equal(LargeRefs(k.Kind, again), refs) {
			t.Fatalf("the references have changed: %v", err)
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
	f.Add(golden(f, "backup-v3.bin", nil))
	f.Fuzz(func(_ *testing.T, b []byte) {
		_, _ = ReadBackup(bytes.NewReader(b), func(_, _ []byte) error { return nil })
	})
}
