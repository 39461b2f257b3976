// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
	"ferrite/persistence/storetest"
)

// L1: a data folder from before keys had fingerprints is opened: state, log and key check.
func TestGoldenFolder(t *testing.T) {
	dir := t.TempDir()
	data, err := os.ReadFile("testdata/folder-v1.json")
	if err != nil {
		t.Fatal(err)
	}
	var files []struct {
		Name   string
		Size   int64
		Blocks map[string][]byte // by decimal offset; the rest is zero
	}
	if err := json.Unmarshal(data, &files); err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		path := filepath.Join(dir, file.Name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		f, err := os.Create(path)
		if err != nil {
			t.Fatal(err)
		}
		for at, b := range file.Blocks {
			offset, err := strconv.ParseInt(at, 10, 64)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := f.WriteAt(b, offset); err != nil {
				t.Fatal(err)
			}
		}
		if err := errors.Join(f.Truncate(file.Size), f.Close()); err != nil {
			t.Fatal(err)
		}
	}
	if r, err := CheckDir(dir, [][]byte{storetest.GoldenKey}, nil); err != nil || r.Err() != nil || r.Secrets != 3 {
		t.Errorf("CheckDir: %+v, %v", r, err)
	}
	if s, err := raftstore.Open(raftstore.Config{Dir: dir, Name: "c1", Key: storetest.OtherKey}); err == nil || !errors.Is(err, seal.ErrWrongKey) {
		t.Fatalf("opened with another key: %v, %v", s, err)
	}
	s, err := raftstore.Open(raftstore.Config{Dir: dir, Name: "c1", Key: storetest.GoldenKey, Bounds: state.Bounds{OutboxMaxAge: 1 << 62}})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for _, p := range storetest.GoldenTx().Put {
		got, ok := s.Get(p.Key)
		switch v := p.Value.(type) {
		case *node.Node:
			v.Rev, v.Created = got.Rev, got.Created
		case *inventory.Port:
			v.Rev, v.Created = got.Rev, got.Created
		}
		if !ok || !reflect.DeepEqual(got.Value, p.Value) {
			t.Errorf("%v:\n got %+v\nwant %+v", p.Key, got.Value, p.Value)
		}
	}
}

// L1: backups of every version are verified and restored.
func TestGoldenBackupIsRestored(t *testing.T) {
	for version := 1; version <= raftstore.Formats()["backup"]; version++ {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			data, err := os.ReadFile(fmt.Sprintf("../state/testdata/backup-v%d.bin", version))
			if err != nil {
				t.Fatal(err)
			}
			secrets := 3
			if version >= 3 {
				secrets += 5 // the keys of its large values
			}
			report, err := CheckBackup(bytes.NewReader(data), [][]byte{storetest.GoldenKey}, nil)
			if err != nil || report.Err() != nil || report.Info.Format != version || report.Secrets != secrets || report.Events != 2 {
				t.Errorf("CheckBackup: %+v, %v", report, err)
			}
			if _, err := Restore(bytes.NewReader(data), RestoreConfig{Dir: t.TempDir(), Name: "c", Keys: [][]byte{storetest.OtherKey}}); !errors.Is(err, seal.ErrWrongKey) {
				t.Errorf("restored with another key: %v", err)
			}
			dir := t.TempDir()
			if _, err := Restore(bytes.NewReader(data), RestoreConfig{Dir: dir, Name: "c", Keys: [][]byte{storetest.GoldenKey}}); err != nil {
				t.Fatal(err)
			}
			s, err := raftstore.Open(raftstore.Config{Dir: dir, Name: "c", Key: storetest.GoldenKey})
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			if n, ok := s.Node(storetest.GoldenTx().Put[0].ID); !ok || n.DriverInfo["ipmi_password"] != "s3cret" || n.Owner.Epoch != 1003 || n.Intent != nil || !strings.Contains(n.LastError, "restored from a backup") {
				t.Errorf("restored as %+v", n)
			}
		})
	}
}
