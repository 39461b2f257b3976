// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
)

// move is a cloud that runs with Ironic and changes to Ferrite.
type move struct {
	*cloud
	installed, onVolume, idle *server    // the last has no server yet
	test                      *testing.T // outlives the steps, as the processes do
	compute                   *daemon
	stops                     []func()
	hypervisors               map[*server]string
	boots                     map[*server]int
}

func (c *cloud) newMove(t *testing.T) *move {
	t.Helper()
	return &move{
		cloud: c, test: t, hypervisors: map[*server]string{}, boots: map[*server]int{},
		installed: &server{machine: c.newMachine(t, 4, "moved", "neutron", ironic), network: "tenant"},
		onVolume:  &server{machine: c.newMachine(t, 5, "moved_volume", "neutron", ironic), network: "tenant"},
		idle:      &server{machine: c.newMachine(t, 6, "moved_idle", "flat", ironic), network: "flat"},
	}
}

// startIronic puts Ironic at the catalog's address, and starts its clients.
func (m *move) startIronic(t *testing.T) {
	t.Helper()
	to, err := url.Parse(ironic)
	require.NoError(t, err)
	service := m.newService(m.test, "ironic", "ironic", "ironic")
	m.stops = append(m.stops, service.kill)
	service.awaitReady(t, web, ironic)
	m.serve(t, apiAddress, httputil.NewSingleHostReverseProxy(to))
	m.serve(t, "127.0.0.1:22013", http.FileServer(http.Dir(filepath.Join(m.folder, "ironic", "http"))))
	compute, agent := m.startClients(m.test)
	m.compute, m.stops = compute, append(m.stops, compute.kill, agent.kill)
}

// serve runs a handler at an address until Ironic is stopped.
func (m *move) serve(t *testing.T, address string, handler http.Handler) {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	require.NoError(t, err)
	s := &http.Server{Handler: handler, ReadHeaderTimeout: patience}
	go func() { _ = s.Serve(listener) }()
	m.stops = append(m.stops, func() { _ = s.Close() })
}

// stopIronic stops Ironic and its clients, and frees the catalog's address.
func (m *move) stopIronic() {
	for _, stop := range slices.Backward(m.stops) {
		stop()
	}
}

func (m *move) all() []*server { return []*server{m.installed, m.onVolume, m.idle} }

// withIronic creates two servers and leaves one machine available.
func (m *move) withIronic(t *testing.T) {
	m.startIronic(t)
	m.installed.enroll(t, nil)
	m.onVolume.enrollForVolumes(t)
	m.idle.enroll(t, nil)
	for _, s := range m.all() {
		s.provision(t, "provide", "available")
	}
	for _, s := range m.all() {
		s.awaitOffer(t)
		await(t, func() error { // Ironic does not repeat a failed binding
			var found struct{ Agents []object }
			m.admin.call(t, "GET", neutron+"/agents?host="+s.node, nil, &found)
			return unless(len(found.Agents) > 0, "Neutron's agent has not reported the node")
		})
		m.hypervisors[s] = s.hypervisor(t)
	}
	m.installed.create(t, object{"imageRef": m.first.ID, "config_drive": true})
	m.onVolume.createOnVolume(t)
	m.installed.awaitStatus(t, "ACTIVE")
	m.onVolume.awaitStatus(t, "ACTIVE")
	m.installed.awaitRunning(t, agents.System)
	for _, s := range m.all() {
		s.watch()
		m.boots[s] = s.ledger().Boots
	}
}

// copyNodes follows docs/guides/OPENSTACK.md up to the moment when Nova is switched.
func (m *move) copyNodes(t *testing.T) {
	m.compute.kill()
	var names []string
	for _, s := range m.all() {
		m.system.call(t, "PUT", ironic+"/v1/nodes/"+s.node+"/maintenance", object{"reason": "moved to Ferrite"}, nil)
		names = append(names, s.node)
	}
	export := command(t, nil, "mariadb", "--no-defaults", "-h", "127.0.0.1", "-P", "22008", "-ucloud", "-psecret",
		"--batch", "--raw", "ironic", "-e", "SELECT uuid, driver_info FROM nodes")
	passwords, token := filepath.Join(m.dir, "passwords.txt"), filepath.Join(m.dir, "token")
	require.NoError(t, os.WriteFile(passwords, []byte(export), 0o600))
	require.NoError(t, os.WriteFile(token, []byte(m.system.token), 0o600))
	t.Log(m.ferrite(t, append([]string{"node", "enroll", "--from-ironic", ironic, "--ironic-token-file", token, "--bmc-passwords", passwords, "--keep-available", "--wait"}, names...)...))
}

// keptEverything checks that the move has changed nothing. Nova must have read its nodes from Ferrite by now.
func (m *move) keptEverything(t *testing.T) {
	m.idle.awaitOffer(t)
	for _, s := range m.all() {
		assert.Equal(t, m.hypervisors[s], s.hypervisor(t), "the hypervisor of %s", s.name)
		assert.Equal(t, m.boots[s], s.ledger().Boots, "the boots of %s", s.name)
	}
	for _, s := range []*server{m.installed, m.onVolume} {
		s.awaitStatus(t, "ACTIVE")
		assert.Equal(t, s.id, s.record(t).Instance)
		assert.True(t, s.bmc().Power(), "the power of %s", s.name)
		s.awaitPlugs(t, s.network+"/0")
	}
}
