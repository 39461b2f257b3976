// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/harm"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
	"ferrite/persistence/storetest"
)

// filled is a folder's store with nodes that have secrets, a port, history, a tombstone, a cursor and notifications.
func filled(t *testing.T, dir string, nodes int) *raftstore.Store {
	t.Helper()
	s, err := raftstore.Open(raftstore.Config{Dir: dir, Name: "c1", Key: storetest.GoldenKey})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	storetest.Fill(t, s, nodes)
	return s
}

// L5: all data is restored, epochs rise by 1000, old notifications are not republished, and the log accepts writes.
func TestRestore(t *testing.T) {
	s := filled(t, t.TempDir(), 30)
	was := s.Applied()
	data := storetest.Backup(t, s)
	for i := range 30 {
		if bytes.Contains(data, []byte(storetest.Secret(i))) {
			t.Fatalf("the backup holds secret %d in clear", i)
		}
	}
	dir := filepath.Join(t.TempDir(), "new")
	out, err := Restore(bytes.NewReader(data), RestoreConfig{Dir: dir, Name: "c2", Keys: [][]byte{storetest.GoldenKey}, Settings: map[string][]byte{"cluster_id": []byte("new")}})
	if err != nil {
		t.Fatal(err)
	}
	if out.Records["node"] != 30 || out.Records["port"] != 30 || out.Records["history"] != 30 || out.Events != 30 || out.Secrets != 30 || out.Info.Rev != was || out.Rev != was+revJump {
		t.Errorf("the restore tells %+v", out)
	}
	if r, err := CheckDir(dir, [][]byte{storetest.GoldenKey}, nil); err != nil || r.Err() != nil || r.Records["node"] != 30 {
		t.Errorf("the new folder: %+v, %v", r, err)
	}
	for round := range 2 { // the second start reads the log that the first wrote
		n, err := raftstore.Open(raftstore.Config{Dir: dir, Name: "c2", Key: storetest.GoldenKey})
		if err != nil {
			t.Fatal(err)
		}
		checkRestored(t, s, n, out.Rev)
		extra := persistence.Key{Kind: persistence.KindSetting, ID: fmt.Sprint("round", round)}
		rev := storetest.Commit(t, n, persistence.Tx{If: []persistence.Cond{{Key: extra}}, Put: []persistence.Put{{Key: extra, Value: []byte("x")}}, Events: []persistence.Event{{Subject: "new"}}})
		if rev <= out.Rev {
			t.Errorf("round %d: a write after the restore has revision %d, wanted more than %d", round, rev, out.Rev)
		}
		events, err := n.Outbox(t.Context(), 0, -1, 100)
		if err != nil || len(events) != round+1 || events[0].Subject != "new" {
			t.Errorf("round %d: the outbox holds %d events (%v), wanted those of after the restore", round, len(events), err)
		}
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func checkRestored(t *testing.T, old, s persistence.Store, from node.Rev) {
	t.Helper()
	old.Nodes(nil, func(want *node.Node) bool {
		got, ok := s.Node(want.UUID)
		if !ok {
			t.Errorf("node %s is gone", want.Name)
			return false
		}
		same := *got
		same.Owner.Epoch -= 1000
		same.Outer--
		if got.DriverInternalInfo[node.RestoredAtKey] == nil {
			t.Errorf("node %s lacks the time of the restore", want.Name)
		}
		if same.DriverInternalInfo = node.Without(got.DriverInternalInfo, node.RestoredAtKey); len(same.DriverInternalInfo) == 0 {
			same.DriverInternalInfo = want.DriverInternalInfo
		}
		if same.Unread = false; !got.Unread || !reflect.DeepEqual(&same, want) {
			t.Errorf("node %s:\n got %+v\nwant %+v unread, with an epoch of 1000 more", want.Name, got, want)
		}
		if k, _ := s.Holder("name/" + want.Name); k.ID != want.UUID {
			t.Errorf("the name of %s is held by %v", want.Name, k)
		}
		if len(s.Owned(persistence.KindPort, want.UUID)) != 1 {
			t.Errorf("node %s has lost its port", want.Name)
		}
		return true
	})
	if s.Len(persistence.KindNode) != old.Len(persistence.KindNode) || s.Len(persistence.KindHistory) != old.Len(persistence.KindHistory) {
		t.Errorf("%d nodes and %d entries of history", s.Len(persistence.KindNode), s.Len(persistence.KindHistory))
	}
	if r, _ := s.Get(persistence.Key{Kind: persistence.KindTombstone, ID: "dead"}); r.Value == nil || r.Value.(*persistence.Tombstone).Epoch != 1009 {
		t.Errorf("the tombstone is %+v", r.Value)
	}
	for id, want := range map[string]string{"cluster_id": "new", "valid": "10s"} {
		if r, _ := s.Get(persistence.Key{Kind: persistence.KindSetting, ID: id}); string(r.Value.([]byte)) != want {
			t.Errorf("setting %s is %q, wanted %q", id, r.Value, want)
		}
	}
	if _, ok := s.Get(persistence.Key{Kind: persistence.KindConductor, ID: "c1"}); ok || s.Len(persistence.KindConductor) != 0 {
		t.Error("conductors of the old cluster are still there")
	}
	if rev, _ := s.Cursor("nats"); rev < from {
		t.Errorf("the cursor is at %d, wanted the end, %d", rev, from)
	}
}

// A restore that is refused says why and leaves the folder as it was.
func TestRestoreRefuses(t *testing.T) {
	slow.Costly(t)
	s := filled(t, t.TempDir(), 3)
	good := storetest.Backup(t, s)
	want, _ := seal.Fingerprint(storetest.GoldenKey)
	have, _ := seal.Fingerprint(storetest.OtherKey)
	for name, c := range map[string]struct {
		data []byte
		key  []byte
		say  []string
	}{
		"wrong key": {good, storetest.OtherKey, []string{want, have}},
		"cut":       {good[:len(good)-1], storetest.GoldenKey, []string{"damaged at byte " + fmt.Sprint(len(good)-1)}},
		"half":      {good[:len(good)/2], storetest.GoldenKey, []string{fmt.Sprintf("damaged at byte %d: it ends there", len(good)/2)}},
		"flipped":   {harm.Flip(good, len(good)/2), storetest.GoldenKey, []string{"damaged at byte ", "checksum of the block"}},
		"sum":       {harm.Flip(good, len(good)-1), storetest.GoldenKey, []string{"checksum of the whole"}},
		"head":      {harm.Flip(good, 30), storetest.GoldenKey, []string{"damaged at byte 0", "its head"}},
		"longer":    {append(bytes.Clone(good), 0), storetest.GoldenKey, []string{fmt.Sprintf("damaged at byte %d: something follows", len(good))}},
		"other":     {[]byte("PK\x03\x04 something else that is long enough"), storetest.GoldenKey, []string{"not a backup of ferrite"}},
		"empty":     {nil, storetest.GoldenKey, []string{"not a backup of ferrite"}},
	} {
		t.Run(name, func(t *testing.T) {
			for _, dir := range []string{filepath.Join(t.TempDir(), "new"), t.TempDir()} {
				before, _ := os.ReadDir(dir)
				_, err := Restore(bytes.NewReader(c.data), RestoreConfig{Dir: dir, Name: "c", Keys: [][]byte{c.key}})
				for _, say := range c.say {
					if err == nil || !strings.Contains(err.Error(), say) {
						t.Errorf("error %v, wanted it to say %q", err, say)
					}
				}
				after, _ := os.ReadDir(dir)
				if len(after) != len(before) {
					t.Errorf("left %v behind", after)
				}
			}
		})
	}
	for offset := range good {
		_, err := CheckBackup(bytes.NewReader(harm.Flip(good, offset)), nil, nil)
		if err == nil {
			t.Fatalf("a bit flipped at byte %d was not noticed", offset)
		}
		var d *state.BackupDamage
		if errors.As(err, &d) && d.Offset > int64(offset) && d.Offset < int64(len(good)-32) {
			t.Fatalf("a bit flipped at byte %d is told to be at %d", offset, d.Offset)
		}
	}
}

func TestAnInterruptedRestoreLeavesNothing(t *testing.T) {
	data, interrupt := storetest.Backup(t, filled(t, t.TempDir(), 3)), errors.New("interrupted")
	for _, phase := range []string{"checking", "restoring", "snapshot"} {
		dir, round, late := t.TempDir(), 0, 0
		reached := func() bool {
			_, err := os.Stat(filepath.Join(dir, "snapshots"))
			return map[string]bool{"checking": round >= 1, "restoring": round >= 2, "snapshot": err == nil}[phase]
		}
		_, err := Restore(bytes.NewReader(data), RestoreConfig{
			Dir: dir, Name: "c2", Keys: [][]byte{storetest.GoldenKey},
			Progress: func(r, _, _ int) {
				if reached() {
					late++
				}
				round = r
			},
			Interrupted: func() error { return map[bool]error{true: interrupt}[reached()] },
		})
		if left, _ := os.ReadDir(dir); !errors.Is(err, interrupt) || len(left)+late > 0 {
			t.Errorf("%s: the error is %v after %d more records, and the folder holds %v", phase, err, late, left)
		}
	}
}

// A folder that is not empty is never restored into; one whose restore was killed is not opened, and can be done again.
func TestRestoreFolders(t *testing.T) {
	s := filled(t, t.TempDir(), 3)
	data := storetest.Backup(t, s)
	dir := t.TempDir()
	cfg := RestoreConfig{Dir: dir, Name: "c2", Keys: [][]byte{storetest.GoldenKey}}
	file := filepath.Join(dir, "precious")
	if err := os.WriteFile(file, []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Restore(bytes.NewReader(data), cfg); err == nil || !strings.Contains(err.Error(), "not empty: it holds precious") {
		t.Errorf("a folder with a file: %v", err)
	}
	if err := os.Rename(file, datadir.Folder(dir).Unfinished()); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Join(dir, "state-1"), 0o700); err != nil {
		t.Fatal(err)
	}
	open := raftstore.Config{Dir: dir, Name: "c2", Key: storetest.GoldenKey}
	if n, err := raftstore.Open(open); err == nil || !strings.Contains(err.Error(), "did not finish") {
		t.Fatalf("half a folder was opened: %v, %v", n, err)
	}
	if _, err := Restore(bytes.NewReader(data), cfg); err != nil {
		t.Fatal(err)
	}
	n, err := raftstore.Open(open)
	if err != nil {
		t.Fatal(err)
	}
	if n.Len(persistence.KindNode) != 3 {
		t.Errorf("%d nodes", n.Len(persistence.KindNode))
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := Restore(bytes.NewReader(data), cfg); err == nil || !strings.Contains(err.Error(), "not empty") {
		t.Errorf("a data folder in use was restored into: %v", err)
	}
}

// The check reports each problem with its location.
func TestInspection(t *testing.T) {
	view := func(change func(tx storage.Tx)) *Report {
		ring, err := seal.NewRing(storetest.GoldenKey)
		if err != nil {
			t.Fatal(err)
		}
		store := storage.NewTree()
		r := state.NewReplica(state.NewCodec(ring), state.Bounds{}, store, func(err error) { t.Errorf("storage: %v", err) })
		e, err := r.Codec.Prepare(storetest.GoldenTx())
		if err != nil {
			t.Fatal(err)
		}
		r.Apply([]state.LogEntry{{Rev: 7, Data: e.Encode()}})
		tx := store.Begin()
		_ = tx.Del(state.RecordKey(state.DigestKey)) // as in a backup of an older version
		change(tx)
		var b bytes.Buffer
		if _, err := r.Backup(&b); err != nil {
			t.Fatal(err)
		}
		out, err := CheckBackup(&b, [][]byte{storetest.GoldenKey}, nil)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	const n, p = "33333333-0000-4000-8000-000000000001", "33333333-0000-4000-8000-000000000002"
	nk, pk := state.RecordKey(persistence.Key{Kind: persistence.KindNode, ID: n}), state.RecordKey(persistence.Key{Kind: persistence.KindPort, ID: p})
	for say, change := range map[string]func(tx storage.Tx){
		"":                               func(storage.Tx) {},
		"there is no such node":          func(tx storage.Tx) { _ = tx.Del(nk) },
		"belongs to node":                func(tx storage.Tx) { _ = tx.Del(nk) },
		"node " + n + ": ":               func(tx storage.Tx) { v, _ := tx.Get(nk); _ = tx.Set(nk, v[:len(v)-2]) },
		"is of revision 7, but the data": func(tx storage.Tx) { _ = tx.Set([]byte{state.KeyApplied}, []byte{0, 0, 0, 0, 0, 0, 0, 6}) },
		`"mac/52:54:00:00:00:01" is he`: func(tx storage.Tx) {
			v, _ := tx.Get(pk)
			_ = tx.Set(state.RecordKey(persistence.Key{Kind: persistence.KindPort, ID: p + "x"}), v)
		},
		"holds the record of port": func(tx storage.Tx) {
			v, _ := tx.Get(pk)
			_ = tx.Set(state.RecordKey(persistence.Key{Kind: persistence.KindPort, ID: p + "x"}), v)
		},
		"does not hold the unique key": func(tx storage.Tx) {
			v, _ := tx.Get(pk)
			c, body, _ := state.DecodeRecord(persistence.Key{Kind: persistence.KindPort, ID: p}, v)
			c.Uniq = nil
			_ = tx.Set(pk, c.Encode(body))
		},
		"nothing has such a key": func(tx storage.Tx) { _ = tx.Set([]byte("zzz"), nil) },
	} {
		r := view(change)
		if say == "" && r.Err() != nil || say != "" && !slices.ContainsFunc(r.Problems, func(p string) bool { return strings.Contains(p, say) }) {
			t.Errorf("wanted %q, found %q", say, r.Problems)
		}
	}
}
