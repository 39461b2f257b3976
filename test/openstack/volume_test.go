// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
)

// volume is a volume in Cinder.
type volume struct {
	ID, Status  string
	Attachments []struct {
		Server string `json:"server_id"`
	}
}

func (c *cloud) volumes() string { return cinder + "/" + c.demo.project + "/volumes" }

func (c *cloud) readVolume(id string) (volume, error) {
	var answer struct{ Volume volume }
	err := c.demo.get(c.volumes()+"/"+id, &answer)
	return answer.Volume, err
}

func (c *cloud) awaitVolume(t *testing.T, id, status string) (v volume) {
	t.Helper()
	await(t, func() (err error) {
		v, err = c.readVolume(id)
		require.NoError(t, err)
		require.NotContains(t, v.Status, "error")
		return unless(v.Status == status, "the volume is %s, wanted %s", v.Status, status)
	})
	return v
}

// awaitBackend waits until Cinder's scheduler knows the backend. It can miss the first report, because both start together,
// and then fails every volume until the next one.
func (c *cloud) awaitBackend(t *testing.T) {
	t.Helper()
	await(t, func() error {
		var answer struct{ Pools []object }
		c.admin.call(t, "GET", cinder+"/"+c.admin.project+"/scheduler-stats/get_pools", nil, &answer)
		return unless(len(answer.Pools) > 0, "Cinder's scheduler knows no backend")
	})
}

func (m *machine) initiator() string { return "iqn.2026-01.example:" + m.node }

func (m *machine) enrollForVolumes(t *testing.T) {
	t.Helper()
	m.enroll(t, object{"storage_interface": "cinder", "properties": object{"cpu_arch": "x86_64", "capabilities": "iscsi_boot:true"}})
	m.system.call(t, "POST", bareMetal+"/volume/connectors", object{"node_uuid": m.node, "type": "iqn", "connector_id": m.initiator()}, nil)
}

func (s *server) provideForVolumes(t *testing.T) {
	s.watch()
	s.enrollForVolumes(t)
	s.provision(t, "provide", "available")
	s.wasCleaned(t)
	s.awaitOffer(t)
}

// lifeOnVolume is the life of a server that boots from an iSCSI volume.
func (s *server) lifeOnVolume() []step {
	return []step{
		{"create", func(t *testing.T) {
			s.createOnVolume(t)
			s.awaitStatus(t, "ACTIVE")
			s.awaitRunning(t, agents.System)
			s.bootedFromVolume(t)
		}},
		{"reboot", s.rebootFromVolume},
		{"stop and start", func(t *testing.T) {
			s.act(t, "os-stop", nil, "SHUTOFF", agents.Off)
			s.act(t, "os-start", nil, "ACTIVE", agents.System)
			s.bootedFromVolume(t)
		}},
		{"delete", s.deleteWithVolume},
	}
}

// createOnVolume creates a volume, and asks Nova for a server that boots from it.
func (s *server) createOnVolume(t *testing.T) {
	t.Helper()
	s.awaitBackend(t)

	var answer struct{ Volume volume }
	s.demo.call(t, "POST", s.volumes(), object{"volume": object{"size": 1}}, &answer)
	id := s.awaitVolume(t, answer.Volume.ID, "available").ID
	s.demo.call(t, "POST", s.volumes()+"/"+id+"/action", object{"os-set_bootable": object{"bootable": true}}, nil)
	s.mu.Lock()
	s.volume = id
	s.mu.Unlock()
	s.create(t, object{"block_device_mapping_v2": []object{{"uuid": id, "source_type": "volume", "destination_type": "volume", "boot_index": 0}}})
}

// bootedFromVolume checks that the machine has booted once, with the login of testdata/nostorage.py, and that no image was written.
func (s *server) bootedFromVolume(t *testing.T) {
	t.Helper()
	want := fromNetwork(s.network)
	want.attached = 1
	s.booted(t, want)
	assert.Equal(t, []agents.Volume{{
		Drive: "0x80", Paths: []string{"iscsi:127.0.0.1::22019:1:iqn.2010-10.org.openstack:volume-" + s.volume},
		Initiator: s.initiator(), User: "chap", Secret: "chap-secret",
	}}, s.ledger().Volumes)
	assert.Empty(t, s.writes())
	v := s.awaitVolume(t, s.volume, "in-use")
	require.Len(t, v.Attachments, 1)
	assert.Equal(t, s.id, v.Attachments[0].Server)
}

func (s *server) rebootFromVolume(t *testing.T) {
	s.reboot(t)
	s.bootedFromVolume(t)
}

func (s *server) deleteWithVolume(t *testing.T) {
	s.delete(t) // this also checks that the volume has no attachment when the cleaning boots
	s.awaitVolume(t, s.volume, "available")
	var all struct{ Attachments []object } // the volume lists only those that are complete
	s.demo.call(t, "GET", cinder+"/"+s.demo.project+"/attachments", nil, &all)
	for _, a := range all.Attachments {
		assert.NotEqual(t, s.volume, a["volume_id"], "an attachment is left: %v", a)
	}
	s.demo.call(t, "DELETE", s.volumes()+"/"+s.volume, nil, nil)
}
