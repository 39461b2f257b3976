// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/testwait"
)

// TestCloud has one cloud for all servers, because that takes long to start.
func TestCloud(t *testing.T) {
	if os.Getenv("OPENSTACK") == "" {
		t.Skip("run by make openstack")
	}
	c := newCloud(t)
	flat := &server{machine: c.newMachine(t, 1, "flat", "flat", ""), network: "flat"}
	vlan := &server{machine: c.newMachine(t, 2, "neutron", "neutron", ""), network: "tenant"}
	san := &server{machine: c.newMachine(t, 3, "volume", "neutron", ""), network: "tenant"}
	old := c.newMove(t)
	boards := &server{machine: c.newMachine(t, 7, "boards", "flat", ""), network: "flat"}
	disks := &server{machine: c.newMachine(t, 8, "disks", "flat", ""), network: "flat"}
	lost := &server{machine: c.newMachine(t, 9, "lost", "flat", ""), network: "flat"}
	diskless := &server{machine: c.newMachine(t, 10, "diskless", "neutron", ""), network: "tenant"}
	stopped := &server{machine: c.newMachine(t, 11, "stopped", "flat", ""), network: "flat"}

	var r story
	moved := t.Run("move/create servers with Ironic", old.withIronic) && old.compute != nil // -skip can leave the move out
	c.startConductors(t)
	moved = moved && t.Run("move/copy the nodes", old.copyNodes)
	old.stopIronic()
	c.startBalancer(t)
	t.Run("doctor", c.doctor)
	t.Run("policy", c.obeysPolicy)
	c.startClients(t)
	r.together(
		func() { r.run(t, flat, step{"provide", flat.provide}) },
		func() { r.run(t, vlan, step{"provide", vlan.provide}) },
		func() { r.run(t, san, step{"provide", san.provideForVolumes}) },
	)
	moved = moved && t.Run("move/Nova keeps servers and hypervisors", old.keptEverything)
	// Nothing else runs during a kill: the balancer does not repeat a change that the killed conductor had received.
	r.run(t, flat, step{"create and kill the conductor while the image is written", flat.createWithKillInWrite})
	r.run(t, vlan, step{"create and kill the conductor before the network is switched", vlan.createWithKillInSwitch})
	r.together(
		func() { r.run(t, flat, flat.life()...) },
		func() {
			r.run(t, vlan, append(vlan.life(), step{"delete the node during a cleaning", vlan.deleteNodeInCleaning})...)
		},
		func() { r.run(t, san, san.lifeOnVolume()...) },
		func() {
			if s, v := old.installed, old.onVolume; moved {
				r.run(t, s, step{"reboot", s.rebootFromDisk}, step{"delete", s.delete})
				r.run(t, v, step{"reboot", v.rebootFromVolume}, step{"delete", v.deleteWithVolume})
			}
		},
	)
	// The repairs have their own turn, because Neutron is slow with many servers at once.
	r.together(
		func() { r.run(t, boards, boards.lifeWithNewBoards()...) },
		func() { r.run(t, disks, disks.lifeWithFailingDisks()...) },
		func() { r.run(t, lost, lost.lifeWithALostAddress()...) },
		func() { r.run(t, stopped, stopped.lifeWithStops()...) },
	)
	r.run(t, diskless, diskless.lifeWithoutDisk()...) // last, because it changes the conductors' settings
	t.Run("notifications", c.notifications)
}

type step struct {
	name string
	do   func(*testing.T)
}

// story runs steps as subtests. A server whose step has failed takes no further steps, and the others go on.
type story struct{ failed sync.Map }

func (r *story) run(t *testing.T, s *server, steps ...step) {
	t.Helper()
	for _, x := range steps {
		if _, failed := r.failed.Load(s); !failed && !t.Run(s.name+"/"+x.name, x.do) {
			r.failed.Store(s, true)
		}
	}
}

func (*story) together(all ...func()) {
	var group sync.WaitGroup
	for _, f := range all {
		group.Go(f)
	}
	group.Wait()
}

// life is what happens to an active server that was installed from an image.
func (s *server) life() []step {
	return []step{
		{"reboot", s.rebootFromDisk},
		{"stop", func(t *testing.T) { s.act(t, "os-stop", nil, "SHUTOFF", agents.Off); s.booted(t) }},
		{"start", func(t *testing.T) {
			s.act(t, "os-start", nil, "ACTIVE", agents.System)
			s.booted(t, fromDisk(s.network))
		}},
		{"power-update", s.powerUpdate},
		{"serial console", s.serialConsole},
		{"attach and detach", s.attachAndDetach},
		{"rebuild", func(t *testing.T) {
			s.act(t, "rebuild", object{"imageRef": s.second.ID}, "ACTIVE", agents.System)
			s.wasInstalled(t, s.second)
		}},
		{"rescue", func(t *testing.T) {
			s.act(t, "rescue", object{"adminPass": "rescue-me"}, "RESCUE", agents.Rescue)
			assert.NotEmpty(t, s.ledger().RescueHash)
			s.booted(t, s.ramdiskBoot())
			s.awaitPlugs(t, s.network+"/0")
		}},
		{"unrescue", func(t *testing.T) {
			s.act(t, "unrescue", nil, "ACTIVE", agents.System)
			s.booted(t, fromDisk(s.network))
			s.holds(t, s.second)
		}},
		{"delete", s.delete},
	}
}

// provide does not wait for Neutron's agent to report the node, so the first bindings may fail.
func (s *server) provide(t *testing.T) {
	s.watch()
	s.enroll(t, object{"console_interface": "ipmitool-socat", "rescue_interface": "agent"})
	s.provision(t, "provide", "available")
	s.wasCleaned(t)
	s.system.call(t, "PUT", bareMetal+"/nodes/"+s.node+"/states/console", object{"enabled": true}, nil)
	s.awaitOffer(t)
}

func (s *server) deleteNodeInCleaning(t *testing.T) { // H4
	node := bareMetal + "/nodes/" + s.node
	s.provision(t, "manage", "manageable")
	steps := []object{{"interface": "deploy", "step": "erase_devices_metadata"}, {"interface": "deploy", "step": "hold"}}
	s.system.call(t, "PUT", node+"/states/provision", object{"target": "clean", "clean_steps": steps}, nil)
	s.awaitState(t, "clean hold")
	plugs, _, err := s.plugs()
	require.NoError(t, err)
	require.NotEmpty(t, plugs)
	s.system.call(t, "PUT", node+"/maintenance", object{}, nil)
	s.system.call(t, "DELETE", node, nil, nil)
	s.awaitPlugs(t)
}

func (s *server) rebootFromDisk(t *testing.T) {
	s.reboot(t)
	s.booted(t, fromDisk(s.network))
}

// ramdiskBoot is the boot of an agent for the server's deployment or rescue.
func (s *server) ramdiskBoot() boot {
	if s.driver == "flat" {
		return fromNetwork(s.network)
	}
	return fromNetwork("provisioning")
}

func (s *server) wasInstalled(t *testing.T, i image) {
	t.Helper()
	s.booted(t, s.ramdiskBoot(), fromDisk(s.network))
	s.holds(t, i)
	s.awaitPlugs(t, s.network+"/0")
}

// writes returns the statuses of the commands that wrote an image.
func (m *machine) writes() (statuses []string) {
	for _, c := range m.ledger().Commands {
		if c.Step == "write_image" {
			statuses = append(statuses, c.Status)
		}
	}
	return statuses
}

func (s *server) createWithKillInWrite(t *testing.T) {
	s.createByCommand(t)
	s.survives(t, func() bool { return len(s.writes()) > 0 })
}

func (s *server) createWithKillInSwitch(t *testing.T) {
	s.create(t, object{"imageRef": s.first.ID, "config_drive": true})
	s.survives(t, func() bool { return len(s.writes()) > 0 && s.ledger().State == agents.Off })
}

// survives kills the node's conductor at a moment of the deployment, and starts it again once the server is active.
func (s *server) survives(t *testing.T, moment func() bool) {
	t.Helper()
	victim := s.conductorOf(t, s.machine)
	await(t, func() error {
		s.status(t)
		return unless(testwait.Poll(patience/10, moment), "the deployment has not come far enough: %+v", s.record(t))
	})
	victim.kill()
	defer func() { victim.start(t); victim.awaitReady(t) }()
	require.NotContains(t, []agents.State{agents.System, agents.Firmware}, s.ledger().State, "the kill came too late")
	t.Log("killed", victim.name)

	s.awaitStatus(t, "ACTIVE")
	s.awaitRunning(t, agents.System)
	s.wasInstalled(t, s.first)
	assert.Equal(t, []string{"SUCCEEDED"}, s.writes())
}

// powerUpdate relies on the callback alone: Nova's own power sync is off.
func (s *server) powerUpdate(t *testing.T) {
	s.bmc().SetPower(false)
	s.awaitStatus(t, "SHUTOFF")
	s.bmc().SetPower(true)
	s.awaitStatus(t, "ACTIVE")
	s.awaitRunning(t, agents.System)
	s.booted(t, fromDisk(s.network))
}

func (s *server) serialConsole(t *testing.T) {
	var answer struct {
		Console struct{ URL string } `json:"remote_console"`
	}
	s.demo.call(t, "POST", s.url()+"/remote-consoles", object{"remote_console": object{"protocol": "serial", "type": "serial"}}, &answer)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	conn, _, _, err := ws.Dialer{Protocols: []string{"binary"}}.Dial(ctx, answer.Console.URL)
	require.NoError(t, err)
	defer conn.Close()
	require.NoError(t, conn.SetDeadline(time.Now().Add(patience)))

	require.NoError(t, wsutil.WriteClientBinary(conn, []byte("from the tenant")))
	await(t, func() error {
		line := s.bmc().Serial()
		return unless(strings.Contains(line.Typed, "from the tenant"), "the machine's serial line: %+v", line)
	})
	s.bmc().Print("from the machine")
	for seen := ""; !strings.Contains(seen, "from the machine"); {
		data, err := wsutil.ReadServerBinary(conn)
		require.NoError(t, err, "the console has shown %q", seen)
		seen += string(data)
	}
}

// attachAndDetach uses a network on physnet2, so the port must skip the spare card.
func (s *server) attachAndDetach(t *testing.T) {
	second := s.network + "2"
	id := s.demo.create(t, neutron, "port", object{"network_id": s.networks[second]})
	s.demo.call(t, "POST", s.url()+"/os-interface", object{"interfaceAttachment": object{"port_id": id}}, nil)
	s.awaitPlugs(t, s.network+"/0", second+"/2")
	s.demo.call(t, "DELETE", s.url()+"/os-interface/"+id, nil, nil)
	s.awaitPlugs(t, s.network+"/0")
	await(t, func() error {
		var attached struct{ InterfaceAttachments []object }
		s.demo.call(t, "GET", s.url()+"/os-interface", nil, &attached)
		return unless(!slices.ContainsFunc(attached.InterfaceAttachments, func(a object) bool { return a["port_id"] == id }), "Nova still lists the port")
	})
	s.demo.call(t, "DELETE", neutron+"/ports/"+id, nil, nil)
	s.booted(t)
}
