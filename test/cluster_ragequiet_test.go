// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	switches "ferrite/internal/testkit/netfault"
	"ferrite/internal/testkit/testwait"
)

// quietBlows leave every conductor alive and in the log.
var quietBlows = []blow{
	{"close a port", ownSwitch, (*nemesis).closePort},
	{"block the log output", nothing, (*nemesis).blockOutput},
	{"step the clock", ownSwitch, (*nemesis).stepClock},
}

// pairBlows are those after which a pair, which has one voter, must have lost nothing.
func pairBlows() []blow {
	fit := []string{"kill", "kill the leader", "pause", "end", "part"}
	return append(slices.DeleteFunc(slices.Clone(blows), func(b blow) bool { return !slices.Contains(fit, b.name) }), quietBlows...)
}

func ownSwitch(n *nemesis) string {
	if _, ok := n.net.(*switched); !ok {
		return "no build with a switch"
	}
	return ""
}

// closePort drops all packets to a conductor's port for requests. The path must be named, and every conductor must accept changes.
func (n *nemesis) closePort(v int, s *site, outage time.Duration) {
	n.whole()
	w, port := n.net.(*switched), s.flag("--remote-listen")
	set := func(closed bool) {
		for i := range n.all {
			if i != v {
				w.set(switches.Way{From: w.hosts[i], To: port}, closed)
			}
		}
	}
	set(true)
	defer set(false)
	testwait.Until(n.t, "both directions of each path to "+s.name()+" to be named", func() bool {
		_, doc, _, _ := n.do(s, "GET", "/v1/x/cluster", nil, nil)
		return strings.Count(fmt.Sprint(doc["warnings"]), "(remote_listen), so requests") == 2*(len(n.all)-1)
	})
	for _, at := range n.all {
		for i := range n.size.registers {
			n.changes(at, fmt.Sprint("r", i))
		}
	}
	time.Sleep(outage)
}

// blockOutput stops reading a conductor's log until the pipe is full. Changes must go on, and no line may be lost.
func (n *nemesis) blockOutput(_ int, s *site, outage time.Duration) {
	n.whole()
	defer s.p.PauseOutput()()
	testwait.Until(n.t, "the log of "+s.name()+" to be blocked", func() bool {
		for range 20 {
			n.changes(s, "r0")
		}
		return s.metric("conductor_log_delay_seconds") > outage.Seconds()
	})
	require.Zero(n.t, s.metric("conductor_log_dropped_total"))
}

// stepClock sets a conductor's clock an hour ahead, and back again.
func (n *nemesis) stepClock(_ int, s *site, outage time.Duration) {
	n.whole()
	for _, ahead := range []time.Duration{time.Hour, 0} {
		steps := strings.Count(s.p.out.String(), "the clock is stepped")
		require.NoError(n.t, os.WriteFile(n.net.(*switched).clockFile(s), []byte(ahead.String()), 0o600))
		testwait.Until(n.t, "the step", func() bool { return strings.Count(s.p.out.String(), "the clock is stepped") > steps })
		time.Sleep(outage)
	}
	require.Equal(n.t, false, n.must(http.StatusOK, "GET", "/v1/x/doubt", nil)["open"])
}
