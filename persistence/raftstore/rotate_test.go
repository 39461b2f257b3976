// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence"
	"ferrite/persistence/archive"
	"ferrite/persistence/seal"
	"ferrite/persistence/storetest"
)

// rotated waits for the end of a rotation.
func rotated(t *testing.T, s *Store) {
	t.Helper()
	if !testwait.Poll(testwait.Timeout, func() bool { return s.Keys.Rotation().From == "" }) {
		t.Fatalf("the rotation does not end: %+v", s.Keys.Rotation())
	}
}

// L3: under load everything is resealed with the new key. Untouched records keep their revision, no change is published, and the old key
// opens nothing afterwards.
func TestRotate(t *testing.T) {
	dir := t.TempDir()
	var kept []byte
	s := filledKeeping(t, dir, 150, func(key []byte) error { kept = key; return nil })
	still, _ := s.Node("44444444-0000-4000-8000-000000000100")
	ctx, stop := context.WithCancel(t.Context())
	var writers sync.WaitGroup
	var writes, conflicts atomic.Int64
	for w := range 4 {
		writers.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				n, _ := s.Node(fmt.Sprintf("44444444-0000-4000-8000-%012d", w*10+i%10))
				next := n.Clone()
				next.Description = fmt.Sprint(i)
				k := persistence.Key{Kind: persistence.KindNode, ID: n.UUID}
				_, err := s.Commit(context.WithoutCancel(ctx), persistence.Tx{If: []persistence.Cond{{Key: k, Rev: n.Rev}}, Put: []persistence.Put{{Key: k, Value: next, Uniq: []string{"name/" + n.Name}}}})
				var c *persistence.Conflict
				if errors.As(err, &c) {
					conflicts.Add(1)
				} else if err != nil {
					t.Errorf("a write during the rotation: %v", err)
					return
				}
				writes.Add(1)
			}
		})
	}
	watch := s.Watch(t.Context(), s.Applied())
	defer watch.Close()
	if err := s.Keys.Rotate(storetest.GoldenKey); err == nil || !strings.Contains(err.Error(), "is the present one") {
		t.Errorf("rotating to the same key: %v", err)
	}
	if err := s.Keys.Rotate(storetest.OtherKey); err != nil {
		t.Fatal(err)
	}
	rotated(t, s)
	stop()
	writers.Wait()
	if conflicts.Load() > 0 || writes.Load() == 0 {
		t.Errorf("%d writes, %d of them in conflict: nobody else changed a node", writes.Load(), conflicts.Load())
	}
	if now, _ := s.Node(still.UUID); now.Rev != still.Rev {
		t.Errorf("a node that nobody wrote went from revision %d to %d", still.Rev, now.Rev)
	}
	changes, err := watch.Next()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range changes {
		if c.Key.ID == still.UUID {
			t.Error("a watcher was told of a record that did not change")
		}
	}
	was, is := "ferrite-sealed:2:"+FingerprintOf(t, storetest.GoldenKey), "ferrite-sealed:2:"+FingerprintOf(t, storetest.OtherKey)
	if data := storetest.Backup(t, s); bytes.Contains(data, []byte(was)) || bytes.Count(data, []byte(is)) != 150 {
		t.Errorf("of 150 secrets %d are encrypted with the old key, %d with the new one", bytes.Count(data, []byte(was)), bytes.Count(data, []byte(is)))
	}
	if !bytes.Equal(kept, storetest.OtherKey) {
		t.Error("the new key was not kept")
	}
	if files := FilesHolding(t, filepath.Join(dir, "snapshots"), was); len(files) > 0 {
		t.Errorf("snapshots that need the old key: %v", files)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if n, err := Open(Config{Dir: dir, Name: "c1", Key: storetest.GoldenKey}); !errors.Is(err, seal.ErrWrongKey) || !strings.Contains(err.Error(), FingerprintOf(t, storetest.OtherKey)) {
		t.Fatalf("opened with the old key: %v, %v", n, err)
	}
	checkSecrets(t, dir, storetest.OtherKey, 150)
}

func checkSecrets(t *testing.T, dir string, key []byte, nodes int) {
	t.Helper()
	s, err := Open(Config{Dir: dir, Name: "c1", Key: key})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	rotated(t, s)
	for i := range nodes {
		n, ok := s.Node(fmt.Sprintf("44444444-0000-4000-8000-%012d", i))
		if !ok || n.DriverInfo["ipmi_password"] != storetest.Secret(i) {
			t.Fatalf("node %d has the secret %v", i, n.DriverInfo["ipmi_password"])
		}
	}
	if s.Len(persistence.KindNode) != nodes {
		t.Errorf("%d nodes, wanted %d", s.Len(persistence.KindNode), nodes)
	}
}

// An interrupted rotation resumes at the next start, with either key.
func TestRotateGoesOn(t *testing.T) {
	slow.Costly(t)
	third := bytes.Repeat([]byte{44}, seal.KeySize)
	for name, key := range map[string][]byte{"old": storetest.GoldenKey, "new": storetest.OtherKey} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			var asked atomic.Int32
			s := filledKeeping(t, dir, 20, func([]byte) error {
				if asked.Add(1) == 1 { // the rotation may begin
					return nil
				}
				return errors.New("the disk is read-only")
			})
			if err := s.Keys.Rotate(storetest.OtherKey); err != nil {
				t.Fatal(err)
			}
			if err := s.Keys.Rotate(third); !errors.Is(err, ErrRotating) {
				t.Errorf("a second rotation: %v", err)
			}
			testwait.Until(t, "the rotation to report a problem", func() bool { return s.Keys.Rotation().Problem != "" })
			if r := s.Keys.Rotation(); r.From != FingerprintOf(t, storetest.GoldenKey) || r.Current != FingerprintOf(t, storetest.OtherKey) || !strings.Contains(r.Problem, "read-only") {
				t.Errorf("the rotation tells %+v", r)
			}
			require.Positive(t, s.Keys.RotatingFor())
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			if n, err := Open(Config{Dir: dir, Name: "c1", Key: third}); !errors.Is(err, seal.ErrWrongKey) || !strings.Contains(err.Error(), FingerprintOf(t, storetest.GoldenKey)+" or "+FingerprintOf(t, storetest.OtherKey)) {
				t.Fatalf("opened with a third key: %v, %v", n, err)
			}
			if r, err := archive.CheckDir(dir, [][]byte{key}, nil); err != nil || r.Err() != nil || !r.Opened {
				t.Errorf("CheckDir in the middle: %+v, %v", r, err)
			}
			checkSecrets(t, dir, key, 20)
			if _, err := os.Stat(filepath.Join(dir, "key.rotation")); !errors.Is(err, os.ErrNotExist) {
				t.Errorf("key.rotation is still there: %v", err)
			}
			checkSecrets(t, dir, storetest.OtherKey, 20)
		})
	}
}

func TestAKeyThatCannotBeKeptSealsNothing(t *testing.T) { // L3
	dir := t.TempDir()
	s := filledKeeping(t, dir, 1, func([]byte) error { return os.ErrPermission })
	defer shutRaft(t, s)

	require.ErrorIs(t, s.Keys.Rotate(storetest.OtherKey), os.ErrPermission)
	require.Equal(t, []string{FingerprintOf(t, storetest.GoldenKey)}, s.Keys.Rotation().Keys)
	require.NoFileExists(t, filepath.Join(dir, "key.rotation"))
	require.Zero(t, s.Keys.RotatingFor())
}
