// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster"
	"ferrite/cluster/clustertest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence/datadir"
)

// stopWithVote ends the voter of a pair so that it keeps its vote, as in a crash: it finds no address at which to hand it over.
func stopWithVote(t *testing.T, voter, peer *Conductor) {
	t.Helper()
	at := peer.membership.Self().Raft
	require.NoError(t, peer.membership.Update(func(m *cluster.Member) { m.Raft = "" }))
	testwait.Until(t, "the address to be gone", func() bool { _, known := voter.logAddress("c2"); return !known })
	stop(t, voter)
	require.NoError(t, peer.membership.Update(func(m *cluster.Member) { m.Raft = at }))
}

// The voter's folder goes back as a disk snapshot does, which leaves no trace in the folder itself.
func TestAPeerThatIsAheadProvesAnOlderFolder(t *testing.T) { // L6
	slow.Costly(t)
	for name, restarts := range map[string]int{"in one term": 0, "in a later term": 2} {
		t.Run(name, func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				net, older, ended := clustertest.NewNetwork(), t.TempDir(), make(chan int, 16)
				first := oneOf(t, net, "c1")
				voter := start(t, first)
				second := oneOf(t, net, "c2", voter.membership.Addr())
				second.Exit = func(code int) { ended <- code }
				peer, err := Start(t.Context(), second)
				require.NoError(t, err)
				defer func() { _ = peer.Shutdown(context.Background()) }() // its store has stopped by then
				agree(t, voter, peer)
				newJobUser(t, voter).enroll(nil, "n1")
				first.Cluster.Join = []string{peer.membership.Addr()}

				stopWithVote(t, voter, peer)
				require.NoError(t, os.CopyFS(older, os.DirFS(first.DataDir)))
				for range restarts {
					stopWithVote(t, start(t, first), peer)
				}
				voter = start(t, first)
				agree(t, voter, peer)
				assert.Zero(t, voter.trust().Restarted, "a peer whose log agrees confirms a start")
				newJobUser(t, voter).enroll(nil, "n2", "n3", "n4", "n5")
				testwait.Until(t, "the peer to have all", func() bool { return peer.store.Applied() == voter.store.Applied() })
				stopWithVote(t, voter, peer)
				applied := peer.store.Applied()

				first.DataDir = older
				require.NoError(t, datadir.Folder(older).NoteRun(time.Now(), 0))
				voter = start(t, first)
				assert.True(t, voter.trust().Doubt, "before any actor has run")
				flowRig{t: t, c: voter}.want(http.StatusOK, "GET", "x/doubt", "", `"kind":"ahead"`, "stop c2 and keep its data folder")
				testwait.Until(t, "the peer to end", func() bool { return len(ended) > 0 })
				assert.Equal(t, applied, peer.store.Applied())
			})
		})
	}
}
