// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/test/internal/rig"
)

// awaitBrokenGossip waits until a conductor counts so many broken paths to gossip ports.
func (s *site) awaitBrokenGossip(paths int) {
	s.t.Helper()
	metric := fmt.Sprintf(`conductor_broken_paths{port="gossip_listen"} %d`, paths)
	testwait.Within(s.t, patience, metric+" at "+s.name(), func() bool {
		_, page := s.page("/metrics")
		return strings.Contains(page, metric)
	})
}

func TestClusterWorksWithItsGossipPortClosed(t *testing.T) { // S20
	if !long() {
		t.Skip(`"make chaos" runs it`)
	}
	t.Parallel()
	if inOwnNet(t) {
		return
	}
	lan := rig.NewLAN(t, 3)
	if lan == nil {
		t.Skip("SKIPPED: a firewall needs network namespaces")
	}

	e := preparedAt(t, lan.Hosts)
	var ports []string
	for i, address := range strings.Split(e.join, ",") {
		_, port, _ := net.SplitHostPort(address)
		ports = append(ports, port)
		e.all[i].in = lan.Inside(i)
		e.all[i].args = append(e.all[i].args, "--fake-deploy-delay", "600")
	}
	e.startAll()

	const nodes = 12 // of each kind, so that each conductor owns some
	for i := range nodes {
		busy := fmt.Sprint("busy", i)
		for _, name := range []string{fmt.Sprint("idle", i), busy} {
			e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"driver": "fake-hardware", "name": name})
		}
		provision := "/v1/nodes/" + busy + "/states/provision"
		e.must(http.StatusAccepted, "PUT", provision, map[string]any{"target": "manage"})
		e.await(busy, map[string]any{"provision_state": "manageable", "reservation": nil})
		e.must(http.StatusAccepted, "PUT", provision, map[string]any{"target": "adopt"})
	}
	claims := func() (all []string) {
		for i := range nodes {
			e.await(fmt.Sprint("busy", i), map[string]any{"provision_state": "adopting"})
			doc := e.must(http.StatusOK, "GET", fmt.Sprint("/v1/x/cluster/owners/busy", i), nil)
			all = append(all, fmt.Sprint(doc["placed"], " in epoch ", doc["epoch"]))
		}
		return all
	}
	before := claims()

	// The second firewall leaves no path for gossip at all.
	leader := e.leader()
	var repairs []func()
	for _, closed := range []*site{e.others(leader)[0], leader} {
		repairs = append(repairs, lan.ClosePorts(slices.Index(e.all, closed), ports...))
		closed.awaitBrokenGossip(2)
		time.Sleep(10 * time.Second) // gossip has given up by then

		for _, s := range e.all {
			code, text := s.page("/readyz")
			require.Equal(t, http.StatusOK, code, text)
			for i := range nodes {
				code, doc := s.call("PATCH", fmt.Sprint("/v1/nodes/idle", i), setExtra(s.name()))
				require.Equal(t, http.StatusOK, code, doc)
			}
		}
		assert.Equal(t, before, claims(), "operations stay with their owners")

		members := must(t, "(gossip_listen)", "cluster", "members", "--api", leader.api)
		assert.Contains(t, members, "Survives the loss of any 1")
		report, _ := command(t, "doctor", "--api", leader.api)
		assert.Contains(t, report, "(gossip_listen)")
	}

	dead := e.others(leader)[0]
	dead.p.kill()
	for i := range nodes {
		e.must(http.StatusOK, "PATCH", fmt.Sprint("/v1/nodes/idle", i), setExtra(i))
	}
	e.startAll()

	for _, open := range repairs {
		open()
	}
	for _, s := range e.all {
		s.awaitBrokenGossip(0)
	}
}
