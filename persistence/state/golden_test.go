// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/harm"
	"ferrite/persistence/seal"
	"ferrite/persistence/storage"
	"ferrite/persistence/storetest"
)

var update = flag.Bool("update", false, "write the golden files that are missing, and the names of stored fields")

func goldenReplica(t testing.TB) *Replica {
	t.Helper()
	s, err := seal.NewRing(storetest.GoldenKey)
	if err != nil {
		t.Fatal(err)
	}
	return NewReplica(NewCodec(s), Bounds{}, storage.NewTree(), func(err error) { t.Errorf("storage: %v", err) })
}

// checkGolden compares a replica with goldenTx applied at revision 7.
func checkGolden(t *testing.T, r *Replica) {
	t.Helper()
	for _, p := range storetest.GoldenTx().Put {
		switch v := p.Value.(type) {
		case *node.Node:
			v.Rev, v.Created = 7, 7
		case *inventory.Port:
			v.Rev, v.Created = 7, 7
		}
		got, ok := r.Get(p.Key)
		if !ok || got.Rev != 7 || got.Created != 7 || !reflect.DeepEqual(got.Value, p.Value) {
			t.Errorf("%v:\n got %+v\nwant %+v", p.Key, got.Value, p.Value)
		}
		for _, u := range p.Uniq {
			if k, _ := r.Holder(u); k != p.Key {
				t.Errorf("%s is held by %v, wanted %v", u, k, p.Key)
			}
		}
	}
	events, err := r.readOutbox(0, -1, 10)
	if err != nil || len(events) != 2 {
		t.Fatalf("outbox %v, %v", events, err)
	}
	for i, e := range storetest.GoldenTx().Events {
		if events[i].Subject != e.Subject || events[i].Node != e.Node || !bytes.Equal(events[i].Body, e.Body) || events[i].Rev != 7 || events[i].Index != i {
			t.Errorf("event %d: %+v", i, events[i])
		}
	}
	if q := r.queue.first(1)[0]; q.at != seconds(storetest.GoldenTime) || q.size != uint32(len("a.b")+36+7) {
		t.Errorf("the outbox counts %+v", q)
	}
}

// L1: what version 1 wrote is read for ever.
func TestGoldenEntry(t *testing.T) {
	r, data := goldenReplica(t), golden(t, "entry-v1.bin", nil)
	if out := r.Apply([]LogEntry{{Rev: 7, Data: data}})[0]; out.Err != nil || out.Rev != 7 {
		t.Fatalf("apply: %+v", out)
	}
	checkGolden(t, r)
	if c := r.lookup(persistence.Key{Kind: persistence.KindSetting, ID: "valid"}); c.born != (txid{1, 2, 3}) || c.last != c.born {
		t.Errorf("the record keeps the ids %x and %x", c.born, c.last)
	}
}

func copied(t testing.TB, r *Replica) []byte {
	t.Helper()
	var b bytes.Buffer
	if _, err := r.Backup(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// L1: backups of every version are read.
func TestGoldenBackup(t *testing.T) {
	golden(t, fmt.Sprintf("backup-v%d.bin", backupVersion), func() []byte {
		r := goldenReplica(t)
		e, err := r.Codec.Prepare(storetest.GoldenTx())
		if err != nil {
			t.Fatal(err)
		}
		e.at = storetest.GoldenTime.UnixNano()
		switched, err := r.Prepare(SwitchFormats())
		if err != nil {
			t.Fatal(err)
		}
		r.Apply([]LogEntry{{Rev: 5, Data: switched.Encode()}, {Rev: 6, Data: goldenLargeEntry(t).Encode()}, {Rev: 7, Data: e.Encode()}})
		return copied(t, r)
	})
	for version := 1; version <= backupVersion; version++ {
		t.Run(fmt.Sprint(version), func(t *testing.T) { checkGoldenBackup(t, version) })
	}
}

func checkGoldenBackup(t *testing.T, version int) {
	data, err := os.ReadFile(fmt.Sprintf("testdata/backup-v%d.bin", version))
	if err != nil {
		t.Fatal(err)
	}
	store := storage.NewTree()
	tx := store.Begin()
	rev, err := ReadBackup(bytes.NewReader(data), tx.Set)
	if err != nil || rev != 7 {
		t.Fatalf("readBackup: revision %d, %v", rev, err)
	}
	r := goldenReplica(t)
	l, err := r.Load(store)
	if err != nil || l.applied != 7 {
		t.Fatalf("load: applied %+v, %v", l, err)
	}
	r.Adopt(store, l)
	checkGolden(t, r)
	if version >= 3 {
		checkGoldenLarge(t, r)
	}

	for name, bad := range map[string][]byte{
		"cut":     data[:len(data)-1],
		"shorter": data[:len(data)/2],
		"flipped": harm.Flip(data, len(data)/2),
		"sum":     harm.Flip(data, len(data)-1),
		"other":   []byte("something else that is long enough for a head"),
	} {
		if _, err := ReadBackup(bytes.NewReader(bad), storage.NewTree().Begin().Set); err == nil {
			t.Errorf("a backup that is %s was read", name)
		}
	}
}

// L1: a newer format stops the store with an error that says so.
func TestNewerFormats(t *testing.T) {
	good, err := goldenReplica(t).Codec.Prepare(storetest.GoldenTx())
	if err != nil {
		t.Fatal(err)
	}
	value := *good
	value.Puts = append([]EntryPut(nil), good.Puts...)
	value.Puts[0].Data = append([]byte{valueVersion + 1}, good.Puts[0].Data[1:]...)
	key := good.Puts[0].Key
	kind := bytes.ReplaceAll(good.Encode(), AppendKey(nil, key), AppendString([]byte{99}, key.ID))
	next := good.Encode()
	next[0] = entryVersion + 1
	for name, data := range map[string][]byte{"entry": next, "value": value.Encode(), "kind": kind, "damaged": good.Encode()[:100]} {
		r := goldenReplica(t)
		out := r.Apply([]LogEntry{{Rev: 1, Data: data}, {Rev: 2, Data: good.Encode()}})
		for i, o := range out {
			if o.Err == nil || o.Rev != 0 {
				t.Errorf("%s: entry %d: %+v, wanted an error", name, i, o)
			}
		}
		if newer := errors.Is(out[0].Err, datadir.ErrNewer); newer != (name != "damaged") || !strings.Contains(out[0].Err.Error(), "log entry 1") {
			t.Errorf("%s: %v", name, out[0].Err)
		}
		if r.Applied() != 0 || r.Stopped() == nil || r.Len(persistence.KindNode) != 0 {
			t.Errorf("%s: applied %d, %d nodes, stopped %v", name, r.Applied(), r.Len(persistence.KindNode), r.Stopped())
		}
	}
}
