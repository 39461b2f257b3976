// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"cmp"
	"fmt"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// withSlowSyncs is a command that delays each sync of the program that follows it. That keeps the process id.
func withSlowSyncs(delay string) []string {
	const syncs = "fsync,fdatasync,msync"
	return []string{
		"strace", "-D", "-f", "--seccomp-bpf", "-o", os.DevNull,
		"-e", "trace=" + syncs, "-e", "inject=" + syncs + ":delay_enter=" + delay,
	}
}

// awaitElection waits until these conductors are ready and follow one of them, and checks their advice meanwhile.
func (e *ensemble) awaitElection(running []*site) {
	e.t.Helper()
	began := time.Now()
	testwait.Within(e.t, longPatience, "an election on slow disks", func() bool {
		ready := 0
		led := false
		for _, s := range running {
			require.True(e.t, s.runs(), "%s has ended", s.name())
			_, status, _, _ := e.do(s, "GET", "/v1/x/cluster", nil, nil)
			led = led || status["leader"] == s.name()
			if time.Since(began) > 20*time.Second { // all have met
				require.NotContains(e.t, fmt.Sprint(status["advice"]), "cluster recover")
			}
			if code, _, _, _ := e.do(s, "GET", "/readyz", nil, nil); code == http.StatusOK {
				ready++
			}
		}
		return led && ready == len(running)
	})
	e.t.Logf("%d conductors were ready after %s", len(running), time.Since(began).Round(100*time.Millisecond))
}

// SYNC_DELAY sets the time of a sync, such as 1s.
func TestClusterStartsOnSlowDisks(t *testing.T) {
	if !long() {
		t.Skip(`"make chaos" runs it`)
	}
	t.Parallel()
	e := newEnsemble(t, 3, "--gossip-profile", "fast")
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"driver": "fake-hardware", "name": "n"})
	for _, s := range e.all {
		s.p.kill()
	}

	for _, s := range e.all {
		s.in = withSlowSyncs(cmp.Or(os.Getenv("SYNC_DELAY"), "500ms"))
		s.launch()
	}
	e.awaitElection(e.all)
	e.must(http.StatusOK, "PATCH", "/v1/nodes/n", setExtra(1))

	leader := e.leader()
	leader.p.kill()
	e.awaitElection(e.others(leader))
	e.must(http.StatusOK, "PATCH", "/v1/nodes/n", setExtra(2))
}
