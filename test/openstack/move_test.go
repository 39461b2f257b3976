// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/sim/agents"
)

// move is a cloud that runs with Ironic and changes to Ferrite.
type move struct {
	*cloud
	installed, onVolume, idle *server // the last has no server yet
	front                     *httptest.Server
	ironic                    *daemon
	clients                   []*daemon
	hypervisors               map[*server]string
	boots                     map[*server]int
}

// serve runs a handler at an address until it is closed or the test ends.
func serve(t *testing.T, address string, handler http.Handler) *httptest.Server {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	require.NoError(t, err)
	s := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler, ReadHeaderTimeout: patience}}
	s.Start()
	t.Cleanup(s.Close)
	return s
}

// newMove starts Ironic at the catalog's address.
func (c *cloud) newMove(t *testing.T) *move {
	t.Helper()
	to, err := url.Parse(ironic)
	require.NoError(t, err)
	serve(t, "127.0.0.1:22013", http.FileServer(http.Dir(filepath.Join(c.folder, "ironic", "http"))))
	service := c.newService(t, "ironic", "ironic", "ironic")
	service.awaitReady(t, web, ironic)
	front := serve(t, apiAddress, httputil.NewSingleHostReverseProxy(to))
	return &move{
		cloud: c, front: front, ironic: service, clients: c.startClients(t), hypervisors: map[*server]string{}, boots: map[*server]int{},
		installed: &server{machine: c.newMachine(t, 4, "moved", "neutron", ironic), network: "tenant"},
		onVolume:  &server{machine: c.newMachine(t, 5, "moved_volume", "neutron", ironic), network: "tenant"},
		idle:      &server{machine: c.newMachine(t, 6, "moved_idle", "flat", ironic), network: "flat"},
	}
}

func (m *move) all() []*server { return []*server{m.installed, m.onVolume, m.idle} }

// withIronic creates two servers and leaves one machine available.
func (m *move) withIronic(t *testing.T) {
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
		s.takeBoots()
		m.boots[s] = s.ledger().Boots
	}
}

// copyNodes follows docs/OPENSTACK.md up to the moment when Nova is switched.
func (m *move) copyNodes(t *testing.T) {
	m.clients[0].kill() // nova-compute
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

// switchOver stops Ironic and its clients, and starts the clients again with Ferrite at the catalog's address.
func (m *move) switchOver(t *testing.T) {
	t.Helper()
	for _, d := range append(m.clients, m.ironic) {
		d.kill()
	}
	m.front.Close()
	m.startBalancer(t)
	m.startClients(t)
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
