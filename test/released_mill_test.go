// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// The folder "mill" has what 0.10.0 brought: machines that are kept off, records of erasures, leases and sign-outs. Of that release's
// data, only this folder, its backup and its sessions are kept, because the rest is like that of earlier ones.

// millMachines are the places of the nodes' machines in the simulator.
var millMachines = map[string]int{"ran": 0, "was-off": 1, "stop-owed": 2, "interrupted": 3, "left-on": 4, "erasing": 5, "erased": 6, "leased": 8}

// millKeptOff are the nodes that are kept off, and whether the end of the stop starts them.
var millKeptOff = map[string]bool{"ran": true, "stop-owed": true, "was-off": false, "interrupted": false}

// mill is the unpacked data, and its machines as the release has left them.
type mill struct {
	t        *testing.T
	data     string
	machines *sim.Fleet
}

// newMill takes the port that the records name, so only one can exist at a time.
func newMill(t *testing.T) mill {
	t.Helper()
	m := mill{t: t, data: releasedData(t, "0.10.0")}
	const address = "0.0.0.0:20079"
	testwait.Until(t, "the port of the BMCs to be free", func() bool {
		socket, err := net.ListenPacket("udp", address)
		return err == nil && socket.Close() == nil
	})
	m.machines = simtest.Fleet(t, func(c *sim.Config) {
		c.BMCs, c.Listen, c.AddressBase, c.Password = 9, address, netip.MustParseAddr("127.62.19.1"), "secret"
	})

	nodes := nodesOfBackup(t, m.path("mill.backup"), m.path("mill.key"))
	for name := range millMachines {
		n, machine := nodes[name], m.machine(name)
		machine.SetGUID(uuid.UUID(n.Machine.GUID))
		machine.SetSerial(n.Machine.Serial)
		machine.SetPower(n.PowerState == node.PowerOn)
	}
	return m
}

func (m mill) path(name string) string { return filepath.Join(m.data, name) }

func (m mill) machine(name string) *sim.BMC { return m.machines.BMC(millMachines[name]) }

func (m mill) flags(more ...string) []string {
	return append(more, "--cluster-key-file", m.path("mill.key"), "--erasure-retention", "438000h", "--clean-callback-timeout", "438000h",
		"--power-state-change-timeout", "5s") // a start waits twice as long for a copy of the former owner's power-off (S27)
}

func startWithPowerSync(s *site) {
	s.set("--sync-power-state-interval", "1s")
	s.args = append(s.args, "--ipmi-min-command-interval", "0")
	s.start()
}

func TestReleasedDataOfVersion8(t *testing.T) { // L1, P15
	t.Parallel()
	t.Run("opens whole and rises", func(t *testing.T) { newMill(t).opensWholeAndRises() })
	t.Run("keeps its sign-outs", func(t *testing.T) { newMill(t).keepsSignOuts() })

	for name, rises := range map[string]bool{"keeps its stop": false, "keeps its stop at the newest version": true} {
		t.Run(name, func(t *testing.T) {
			m := newMill(t)
			s := openInPlace(t, m.path("mill"), m.flags()...)
			s.await("stop-owed", power("power off"))
			if rises {
				must(t, "The cluster version is", "cluster", "raise-version", "--yes", "--api", s.api)
			}
			s.p.kill()
			startWithPowerSync(s)
			m.staysOff(s)
			m.endsStop(s)
		})
	}

	t.Run("keeps its stop in a backup", func(t *testing.T) {
		m, dir := newMill(t), filepath.Join(t.TempDir(), "restored")
		must(t, "", "restore", m.path("mill.backup"), "--data-dir", dir, "--cluster-key-file", m.path("mill.key"), "--name", "c1")
		s := openReleased(t, dir, m.flags()...)
		s.p.kill()
		startWithPowerSync(s)
		m.staysOff(s)
		assert.True(t, m.machine("stop-owed").Power(), "L6: an old record cuts no machine")

		m.machine("stop-owed").SetPower(false)
		s.await("stop-owed", power("power off"))
		m.endsStop(s)
	})
}

func (m mill) opensWholeAndRises() {
	t, folder := m.t, m.path("mill")
	must(t, "is in order", "verify", m.path("mill.backup"), "--cluster-key-file", m.path("mill.key"))
	s := openInPlace(t, folder, m.flags()...)
	atRest := func() map[string]any {
		all := map[string]any{"erasures": s.expect(http.StatusOK, "GET", "/v1/x/erasures", nil)}
		for _, name := range []string{"ran", "was-off", "interrupted", "erased", "leased", "lent", "first-wave", "second-wave"} {
			all[name] = unlinked(s.node(name))
		}
		return all
	}
	same(t, "0.10.0-mill.json", atRest)
	assert.Contains(t, folderFormat(t, folder), `{"format":7}`)
	if s.bin != "" {
		return // the release has only recorded its answers
	}

	must(t, "The cluster version is now 9", "cluster", "raise-version", "--yes", "--api", s.api)
	s.p.kill()
	assert.Contains(t, folderFormat(t, folder), `{"format":8}`)
	must(t, "is in order", "verify", folder)
	s.start()
	same(t, "0.10.0-mill.json", atRest)

	s.ends() // after a second kill, readings would pause
	startWithPowerSync(s)
	s.await("left-on", power("power off")) // its clean-up has owed that
}

func (m mill) keepsSignOuts() {
	t := m.t
	text, err := os.ReadFile(m.path("sessions.json"))
	require.NoError(t, err)
	var sessions map[string]string
	require.NoError(t, json.Unmarshal(text, &sessions))
	require.NoError(t, os.WriteFile(m.path("users"), []byte("admin:"+unusedHash+"\n"), 0o600))
	require.NoError(t, os.WriteFile(m.path("rules.yaml"), []byte("roles: [{group: ops, role: operator}]"), 0o600))

	s := openInPlace(t, m.path("mill"), m.flags("--auth-strategy", "http_basic", "--htpasswd-file", m.path("users"),
		"--oidc-issuer", "http://127.0.0.1:20081", "--oidc-client-id", "ferrite", "--oidc-roles-file", m.path("rules.yaml"),
		"--oidc-session-lifetime", "438000h")...)
	e := &ensemble{t: t, http: http.DefaultClient}
	for name, want := range map[string]string{"open": "role:operator", "ended-first": "signed out", "ended-last": "signed out"} {
		_, doc, _, err := e.do(s, "GET", "/v1/x/me", nil, map[string]string{"Authorization": "Bearer " + sessions[name]})
		require.NoError(t, err)
		assert.Contains(t, fmt.Sprint(doc), want, name)
	}
}

// keptOffNodes returns those of the stop's nodes that a selector still finds.
func keptOffNodes(s *site) []string {
	s.t.Helper()
	listed := must(s.t, "", "node", "list", "--select", "kept_off=true", "--api", s.api)
	return slices.DeleteFunc(strings.Fields(listed), func(word string) bool {
		_, ofTheStop := millKeptOff[word]
		return !ofTheStop
	})
}

// staysOff checks that neither a request nor the button starts a machine.
func (m mill) staysOff(s *site) {
	t := m.t
	assert.ElementsMatch(t, []string{"ran", "stop-owed", "was-off", "interrupted"}, keptOffNodes(s))
	for name := range millKeptOff {
		assert.Contains(t, must(t, "", "node", "show", name, "--api", s.api), "cooling failure, Zürich")
	}
	for _, name := range []string{"ran", "was-off", "interrupted"} {
		doc := s.expect(http.StatusConflict, "PUT", "/v1/nodes/"+name+"/states/power", map[string]any{"target": "power on"})
		assert.Contains(t, fmt.Sprint(doc), "cooling failure", name)
		assert.Zero(t, m.starts(name), name)
	}

	pressed := m.machine("ran")
	readings := pressed.Polls()
	testwait.Until(t, "the machine to be seen off", func() bool { return pressed.Polls() > readings+1 })
	pressed.SetPower(true)
	testwait.Until(t, "the machine to be switched off again", func() bool { return !pressed.Power() })
	s.await("ran", power("power off"))
}

// endsStop checks that a restore starts exactly the machines that ran.
func (m mill) endsStop(s *site) {
	t := m.t
	must(t, "interrupted", "node", "power", "restore", "--select", "kept_off=true", "--yes", "--api", s.api)
	assert.Empty(t, keptOffNodes(s))
	for name, starts := range millKeptOff {
		if starts {
			s.await(name, power("power on"))
			assert.Equal(t, 1, m.starts(name), name)
		} else {
			assert.Zero(t, m.starts(name), name)
		}
		assert.Equal(t, starts, m.machine(name).Power(), name)
	}
}

// starts counts the power-ons that a machine has got.
func (m mill) starts(name string) int {
	return strings.Count(fmt.Sprint(m.machine(name).Commands()), "chassis control: power on")
}
