// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// TestClusterPairWithAnOlderVoter starts the only voter from a copy in which the machines are off, while they run.
func TestClusterPairWithAnOlderVoter(t *testing.T) { // L6
	t.Parallel()
	const machines = 4
	f := newFarm(t, machines)
	e := prepared(t, 2, "--sync-power-state-interval", "1s")
	e.startAll()
	switchAll := func(target string) {
		for i := range machines {
			e.must(http.StatusAccepted, "PUT", fmt.Sprintf("/v1/nodes/n%d/states/power", i), map[string]any{"target": target})
			e.await(fmt.Sprint("n", i), power(target))
		}
	}
	for i := range machines {
		e.all[0].enroll(fmt.Sprint("n", i), f.driverInfo(i))
	}
	switchAll("power off")
	voter, older := e.leader(), t.TempDir()
	peer := e.others(voter)[0]
	voter.p.kill()
	require.NoError(t, os.CopyFS(older, os.DirFS(voter.dir)))
	e.startAll()
	switchAll("power on")

	voter.p.kill()
	voter.dir = older
	voter.start()
	testwait.Until(t, "the peer to end", func() bool { return !peer.runs() })
	assert.Contains(t, peer.p.out.String(), "keep its data folder")
	testwait.Until(t, "the peer to be evidence", func() bool {
		_, doubt := voter.call("GET", "/v1/x/doubt", nil)
		return strings.Contains(fmt.Sprint(doubt["evidence"]), "kind:ahead")
	})
	for i := range machines {
		voter.await(fmt.Sprint("n", i), power("power on"))
		commands := f.commands(i)
		assert.Equal(t, "power on", commands[len(commands)-1])
	}
}
