// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
)

// server is a server of the tenant demo, on a machine that no other server can get.
type server struct {
	*machine
	network string // name of the tenant's network
	id      string

	firstConductor *conductor // that has deployed a diskless instance
}

func (s *server) url() string { return nova + "/servers/" + s.id }

// create asks Nova for the server, and does not wait.
func (s *server) create(t *testing.T, fields object) {
	t.Helper()
	fields["name"], fields["flavorRef"], fields["networks"] = s.name, s.flavor, []object{{"uuid": s.networks[s.network]}}
	var answer struct{ Server struct{ ID string } }
	s.demo.call(t, "POST", nova+"/servers", object{"server": fields}, &answer)
	s.id = answer.Server.ID
}

// createByCommand is create through the real client, with the first image and a config drive.
func (s *server) createByCommand(t *testing.T) {
	t.Helper()
	env := []string{"HOME=" + s.dir, "OS_CLOUD=demo", "OS_CLIENT_CONFIG_FILE=" + filepath.Join(s.folder, "etc", "clouds.yaml")}
	s.id = strings.TrimSpace(command(t, env, "openstack", "server", "create", "--flavor", s.flavor, "--image", s.first.ID,
		"--network", s.network, "--use-config-drive", "-f", "value", "-c", "id", s.name))
}

// status returns Nova's status of the server, and the task that Nova is working on. It fails the test if the server is in error.
func (s *server) status(t *testing.T) (status, task string) {
	t.Helper()
	var answer struct {
		Server struct {
			Status string
			Task   string `json:"OS-EXT-STS:task_state"`
			Fault  struct{ Message string }
		}
	}
	err := s.admin.get(s.url(), &answer)
	if errors.Is(err, errNotFound) {
		return "DELETED", ""
	}
	require.NoError(t, err)
	if answer.Server.Status == "ERROR" {
		t.Fatalf("the server is in error: %s\nits node: %+v", answer.Server.Fault.Message, s.record(t))
	}
	return answer.Server.Status, answer.Server.Task
}

// awaitStatus waits until the server is idle with this status.
func (s *server) awaitStatus(t *testing.T, want string) {
	t.Helper()
	await(t, func() error {
		status, task := s.status(t)
		return unless(status == want && task == "", "the server is %s with the task %q, wanted %s", status, task, want)
	})
}

// act asks Nova for an action, waits for its end, and then for the machine.
func (s *server) act(t *testing.T, action string, args any, status string, running agents.State) {
	t.Helper()
	s.demo.call(t, "POST", s.url()+"/action", object{action: args}, nil)
	await(t, func() error {
		now, task := s.status(t)
		if task == "" {
			require.Equal(t, status, now, "the server's status after %s; its node: %+v", action, s.record(t))
		}
		return unless(task == "", "the server still has the task %q", task)
	})
	s.awaitRunning(t, running)
}

func (s *server) reboot(t *testing.T) {
	t.Helper()
	s.act(t, "reboot", object{"type": "HARD"}, "ACTIVE", agents.System)
}

// delete deletes the server, and checks that the machine is cleaned and that nothing of it stays in Neutron.
func (s *server) delete(t *testing.T) {
	t.Helper()
	s.demo.call(t, "DELETE", s.url(), nil, nil)
	s.awaitStatus(t, "DELETED")
	s.awaitState(t, "available")
	s.wasCleaned(t)
	var left struct{ Ports []port }
	s.admin.call(t, "GET", neutron+"/ports?device_id="+s.id+"&device_id="+s.node, nil, &left)
	assert.Empty(t, left.Ports)
	assert.Empty(t, s.record(t).Instance)
	s.awaitOffer(t)
}

// wasCleaned checks that the machine has booted once, in the cleaning network, and is now erased, off and in no network.
func (m *machine) wasCleaned(t *testing.T) {
	t.Helper()
	m.booted(t, fromNetwork("provisioning"))
	disk := m.ledger().Disk
	require.NotNil(t, disk, "the disk was not erased")
	assert.Equal(t, "erase_devices", disk.Erased)
	assert.Empty(t, disk.Image)
	assert.False(t, m.bmc().Power())
	plugs, _, err := m.plugs()
	require.NoError(t, err)
	assert.Empty(t, plugs)
}
