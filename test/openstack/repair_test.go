// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
)

// In this file, a technician changes machines without announcing or accepting anything, and the tenant speaks only to Nova.
// Only a pulled disk must be confirmed.

// lifeWithNewBoards replaces the board of a free machine, and then that of its running server.
func (s *server) lifeWithNewBoards() []step {
	return []step{
		{"provide", func(t *testing.T) {
			require.NoError(t, s.agents.SetFault(0, agents.NoBMCAddress)) // that address would vouch for any board
			s.provide(t)
		}},
		{"replace the board and create", func(t *testing.T) {
			s.replaceBoard(t)
			s.install(t)
		}},
		{"replace the board and start", func(t *testing.T) {
			s.replaceBoard(t)
			s.awaitStatus(t, "SHUTOFF")
			s.act(t, "os-start", nil, "ACTIVE", agents.System)
			s.booted(t, fromDisk(s.network))
			s.holds(t, s.first)
		}},
		{"delete", s.delete},
	}
}

// lifeWithFailingDisks replaces the root disk of a server, and then pulls its data disk.
func (s *server) lifeWithFailingDisks() []step {
	root := newDrive("/dev/sda", 100)
	data := newDrive("/dev/sdb", 200)
	spare := newDrive("/dev/sda", 400)

	return []step{
		{"provide", func(t *testing.T) {
			s.agents.SetDrives(0, []agents.Drive{root, data})
			s.provide(t)
		}},
		{"create", func(t *testing.T) {
			s.install(t)
			require.Contains(t, s.drive(t, root.Serial).Changes, "write_image")

			data.Partitions = 1 // the tenant's
			s.agents.ReplaceDrive(0, 1, data)
		}},
		{"replace the root disk and rebuild", func(t *testing.T) {
			s.agents.ReplaceDrive(0, 0, spare)
			s.agents.SwapDrives(0, 0, 1) // the data disk is now the first and the smallest, so an agent would choose it

			s.act(t, "rebuild", object{"imageRef": s.second.ID}, "ACTIVE", agents.System)
			s.wasInstalled(t, s.second)
			assert.Contains(t, s.drive(t, spare.Serial).Changes, "write_image")
			assert.Empty(t, s.drive(t, data.Serial).Changes)
		}},
		{"pull the data disk and delete", func(t *testing.T) {
			s.agents.SwapDrives(0, 0, 1)
			s.agents.DetachLastDrive(0)

			s.demo.call(t, "DELETE", s.url(), nil, nil)
			s.awaitStatus(t, "DELETED")
			await(t, func() error {
				r := s.record(t)
				return unless(r.State == "clean failed", "the cleaning has not failed: %+v", r)
			})
			s.booted(t, fromNetwork("provisioning"))
			s.awaitProblem(t, data.Serial)
		}},
		{"confirm that it has left", func(t *testing.T) {
			removed := []object{{"op": "add", "path": "/driver_info/removed_disk", "value": data.Serial}}
			s.system.call(t, "PATCH", bareMetal+"/nodes/"+s.node, removed, nil)
			s.provision(t, "manage", "manageable")
			s.provision(t, "provide", "available")
			s.wasCleaned(t)
			s.awaitOffer(t)
		}},
		{"create on the remaining disk", s.install},
	}
}

// lifeWithALostAddress lets the address of a free node lead to a running machine that is not enrolled, and then to its own again.
func (s *server) lifeWithALostAddress() []step {
	own := s.bmc().Board()

	return []step{
		{"provide", s.provide},
		{"Nova avoids the node", func(t *testing.T) {
			stranger := newBoard()
			s.bmc().SetBootDevice("disk", true)
			s.agents.Preinstall(0)
			s.answerAs(stranger, true)
			s.booted(t, boot{})

			s.awaitNoOffer(t)
			s.findsNoHost(t)
			s.awaitProblem(t, stranger.Serial)
			assert.Equal(t, "available", s.record(t).State)
			s.booted(t)
			assert.Equal(t, agents.System, s.ledger().State)
		}},
		{"create when its machine is back", func(t *testing.T) {
			s.answerAs(own, false)
			s.awaitOffer(t)
			s.install(t)
		}},
	}
}

// install creates the server from the first image, and waits until it runs.
func (s *server) install(t *testing.T) {
	s.create(t, object{"imageRef": s.first.ID, "config_drive": true})
	s.awaitStatus(t, "ACTIVE")
	s.awaitRunning(t, agents.System)
	s.wasInstalled(t, s.first)
}

// findsNoHost asks for the server, and expects that Nova's scheduler refuses it. A failure on the node would have another message.
func (s *server) findsNoHost(t *testing.T) {
	t.Helper()
	s.create(t, object{"imageRef": s.first.ID})

	var answer struct {
		Server struct {
			Status string
			Fault  struct{ Message string }
		}
	}
	await(t, func() error {
		s.admin.call(t, "GET", s.url(), nil, &answer)
		return unless(answer.Server.Status != "BUILD", "Nova still builds the server")
	})
	require.Equal(t, "ERROR", answer.Server.Status)
	assert.Contains(t, answer.Server.Fault.Message, "No valid host")

	s.demo.call(t, "DELETE", s.url(), nil, nil)
}

// newBoard returns a board that no other machine has.
func newBoard() sim.Board {
	guid := uuid.New()
	return sim.Board{GUID: &guid, Serial: newSerial("BOARD")}
}

// newDrive returns an empty disk that no other machine has.
func newDrive(name string, gib int64) agents.Drive {
	return agents.Drive{Name: name, Model: "Simulated disk", Size: gib << 30, Serial: newSerial("DISK"), Transport: "sata"}
}

func newSerial(prefix string) string { return prefix + strings.ToUpper(uuid.NewString()[:8]) }

// answerAs changes what answers at the BMC's address. The BMC is silent meanwhile, so that no reading sees half of the change.
func (m *machine) answerAs(board sim.Board, on bool) {
	m.bmc().SetDead(true)
	defer m.bmc().SetDead(false)

	m.bmc().SetGUID(*board.GUID)
	m.bmc().SetSerial(board.Serial)
	m.bmc().SetPower(on)
}

// replaceBoard leaves the machine off with a new board, and waits until the node's timeline names that.
func (m *machine) replaceBoard(t *testing.T) {
	t.Helper()
	board := newBoard()
	m.answerAs(board, false)
	m.awaitMention(t, "/x/nodes/"+m.node+"/timeline", board.Serial)
}

// awaitProblem waits until a problem of the node names a serial number.
func (m *machine) awaitProblem(t *testing.T, serial string) {
	t.Helper()
	m.awaitMention(t, "/x/problems?limit=10&selector="+m.node, serial)
}

func (m *machine) awaitMention(t *testing.T, path, serial string) {
	t.Helper()
	await(t, func() error {
		var answer json.RawMessage
		m.system.call(t, "GET", bareMetal+path, nil, &answer)
		return unless(strings.Contains(string(answer), serial), "%s does not name %s: %s", path, serial, answer)
	})
}

func (m *machine) drive(t *testing.T, serial string) agents.Drive {
	t.Helper()
	drives := m.ledger().Drives
	at := slices.IndexFunc(drives, func(d agents.Drive) bool { return d.Serial == serial })
	require.GreaterOrEqual(t, at, 0, "%s is not among %+v", serial, drives)
	return drives[at]
}
