// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/archive"
	"ferrite/persistence/datadir"
	"ferrite/persistence/harm"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/state"
)

// driveCount is the number of drives of 1 MB each. They fill four files of the log, or three under the detector: a start reads only the last.
var driveCount = slow.Size(50, 36)

// stoppedWithDrives returns a crowd whose only member, c1, has stored nodes with config drives and has stopped.
func stoppedWithDrives(t *testing.T) *crowd {
	slow.Test(t, "it writes 100 MB")
	c, content := newCrowd(t), make([]byte, 1<<20)
	s := c.join("c1", true)
	c.commit(s, state.SwitchFormats())
	for i := range driveCount {
		_, _ = rand.Read(content)
		k := persistence.Key{Kind: persistence.KindNode, ID: fmt.Sprint("node-", i)}
		n := &node.Node{UUID: k.ID, InstanceInfo: map[string]any{"configdrive": base64.StdEncoding.EncodeToString(content)}}
		_, err := s.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: k}}, Put: []persistence.Put{{Key: k, Value: n}}})
		require.NoError(t, err)
	}
	c.leave("c1")
	return c
}

// unreadableDrives reads all drives, and returns the errors.
func unreadableDrives(t *testing.T, s *raftstore.Store) (errs []error) {
	t.Helper()
	for i := range driveCount {
		n, ok := s.Node(fmt.Sprint("node-", i))
		require.True(t, ok)
		if _, err := s.Large(n.InstanceInfo["configdrive"].(node.Large)); err != nil {
			errs = append(errs, err)
		}
	}
	return errs
}

func TestAMemberIsFedFromALogThatTheStartDidNotRead(t *testing.T) {
	c := stoppedWithDrives(t)
	c1, c2 := c.join("c1", true), c.join("c2", false)
	require.NoError(t, c2.WaitApplied(t.Context(), c1.Applied()))
	require.Empty(t, unreadableDrives(t, c2))
}

func TestADamagedEntryIsNotReplicated(t *testing.T) {
	c := stoppedWithDrives(t)
	file := harm.Files(t, datadir.Folder(c.dirs["c1"]).Log(), datadir.LogSuffix)[1]
	harm.Decay(t, file, 5<<20)
	r, err := archive.CheckDir(c.dirs["c1"], nil, nil)
	require.NoError(t, err)
	require.Contains(t, fmt.Sprint(r.Problems), file)

	c1 := c.join("c1", true) // it does not read that file
	require.Empty(t, unreadableDrives(t, c1))
	require.Empty(t, unreadableDrives(t, c.join("c2", false)))
	require.Contains(t, c.logs.String(), file+" is damaged")
	require.NoFileExists(t, file)
}

func TestADamagedEntryThatTheStateLacksRefusesTheStart(t *testing.T) {
	c := stoppedWithDrives(t)
	file := harm.Files(t, datadir.Folder(c.dirs["c1"]).Log(), datadir.LogSuffix)[1]
	harm.Decay(t, file, 5<<20)
	require.NoError(t, os.RemoveAll(filepath.Join(c.dirs["c1"], "state-1")))
	_, err := raftstore.Open(c.config("c1", true))
	require.ErrorContains(t, err, file+" is damaged")

	harm.Decay(t, file, 5<<20)
	require.Empty(t, unreadableDrives(t, c.join("c1", true)))
}

func TestADamagedLargeValueIsNeitherServedNorCopied(t *testing.T) {
	c := stoppedWithDrives(t)
	file := harm.Files(t, filepath.Join(c.dirs["c1"], "state-1"), ".vlog")[0]
	harm.Decay(t, file, 5<<20)
	r, err := archive.CheckDir(c.dirs["c1"], nil, nil)
	require.NoError(t, err)
	require.Contains(t, fmt.Sprint(r.Problems), file)

	w := newWard(c)
	s := w.start("c1") // it does not read that file
	_, err = s.Backup(io.Discard)
	require.ErrorContains(t, err, file+" is damaged")
	require.ErrorIs(t, unreadableDrives(t, s)[0], persistence.ErrDamaged)
	require.Error(t, raftstore.CutLog(s))
	w.stopAsked("c1")
	require.Empty(t, unreadableDrives(t, w.start("c1")))
}

// Outside a pipeline, the leader learns how far a member has come only from the answer to a whole batch.
func TestAMemberThatHasPassedTheSnapshotCatchesUp(t *testing.T) {
	slow.Test(t, "it writes and replicates 80 MB")
	for name, cutsToo := range map[string]bool{"with its log": false, "after it has cut its log": true} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				c := newMemoryCrowd(t)
				c1, _, _ := c.three()
				c.leave("c3")
				time.Sleep(time.Second) // the batch that waits for the member is then empty
				var snapshot node.Rev
				for i := range 12 {
					snapshot = c.commit(c1, putSetting(fmt.Sprint("early-", i), strings.Repeat("x", 200<<10), 0))
				}
				cut := raftstore.SnapshotAndCutLater(t, c1)
				_, last := c.commitLarge(25) // more than the leader keeps in memory
				time.Sleep(3 * time.Second)

				// Each connection delivers ten entries. The first is a pipeline, and the second carries a batch that spans the snapshot.
				c3 := c.comeBack("c3", &slowLink{bitsPerSecond: 20e6, stallAfter: 5 << 19})
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				require.NoError(t, c3.WaitApplied(ctx, snapshot+2))
				if cutsToo {
					require.NoError(t, raftstore.CutLog(c3))
				}
				cut()
				require.NoError(t, c3.Close())

				c3 = c.comeBack("c3", &slowLink{bitsPerSecond: 20e6})
				require.NoError(t, c3.WaitApplied(ctx, c1.Applied()))
				require.Equal(t, last, digestOf(c3, "large-24"))
				if !cutsToo {
					require.DirExists(t, filepath.Join(c.dirs["c3"], "state-1"), "it needs no snapshot")
				}
			})
		})
	}
}
