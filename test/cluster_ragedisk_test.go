// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// hangDisk freezes the disk of a conductor, which is the leader the first time and every other time after that. The others must go on.
func (n *nemesis) hangDisk(v int, s *site, outage time.Duration) {
	n.whole() // two lost conductors would be one too many
	if n.done["hang the disk"]%2 == 1 {
		s = n.leader()
		v = slices.Index(n.all, s)
	}
	defer n.disks[v].Freeze()()
	began := time.Now()
	for i := range n.size.registers {
		n.changes(n.others(s)[0], fmt.Sprint("r", i))
	}
	n.t.Logf("the others accept changes %s after the freeze of %s", time.Since(began).Round(100*time.Millisecond), s.name())
	time.Sleep(outage)
}

// changes waits until a conductor accepts a change of a node that no check looks at.
func (n *nemesis) changes(at *site, node string) {
	n.t.Helper()
	patch := []any{map[string]any{"op": "add", "path": "/description", "value": time.Now().String()}}
	testwait.Until(n.t, at.name()+" to accept a change of "+node, func() bool {
		code, _, _, err := n.do(at, "PATCH", "/v1/nodes/"+node, patch, nil)
		return err == nil && code == http.StatusOK
	})
}

// olderFolder copies the folder of a stopped conductor and lets it run on. Then it puts the copy back, as the revert of a VM does.
func (n *nemesis) olderFolder(_ int, s *site, outage time.Duration) {
	n.whole()
	s.ends()
	older := n.t.TempDir()
	n.copyFolder(s.dir, older)
	s.launch()
	n.whole()
	n.changes(s, "r0")
	time.Sleep(outage)

	s.ends()
	present, err := os.ReadDir(s.dir)
	require.NoError(n.t, err)
	for _, entry := range present {
		require.NoError(n.t, os.RemoveAll(filepath.Join(s.dir, entry.Name())))
	}
	n.copyFolder(older, s.dir)
	require.NoError(n.t, os.RemoveAll(older))
	s.launch()
	n.whole() // until it has caught up, the loss of another conductor could lose what only those two had stored
}

// copyFolder copies the content of a folder durably.
func (n *nemesis) copyFolder(from, to string) {
	n.t.Helper()
	out, err := exec.Command("sh", "-c", `cp -a "$0/." "$1" && sync -f "$1"`, from, to).CombinedOutput()
	require.NoError(n.t, err, "%s", out)
}
