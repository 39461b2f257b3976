// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestOnlyALastingOutageAtAnAnsweringBMCIsTheConsolesProblem(t *testing.T) {
	began := time.Unix(1e9, 0)
	m := &machine{silentSince: began}
	looksAfter := func(wait time.Duration) int {
		m.readConsole(&node.Node{ConsoleWanted: true, ConsoleError: "down"}, began.Add(wait))
		m.noteConsole(began.Add(wait), paceOf(interval))
		return len(m.looks)
	}
	require.Zero(t, looksAfter(0))
	require.Zero(t, looksAfter(time.Hour))

	m.silentSince = time.Time{}
	require.Zero(t, looksAfter(61*time.Minute))
	require.Equal(t, 1, looksAfter(62*time.Minute))
}

func TestAConsolesProblemWaitsForTheClusterVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 1).takeOver()
		s.write(0, func(n *node.Node) { n.ConsoleWanted, n.ConsoleError = true, "down" })

		for warnings, hasVersion := range []bool{false, true} {
			s.listsConsoles.Store(hasVersion)
			time.Sleep(interval)
			nodes, _ := s.Board.Count()
			require.Equal(t, warnings, nodes[node.HealthWarning])
		}
	})
}
