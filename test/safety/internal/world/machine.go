// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package world

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/redfish"
	"ferrite/test/safety/internal/timeline"
)

// Machine is one experiment. The seed gives it its kind.
type Machine struct {
	Index        int
	Redfish      bool // else IPMI
	VirtualMedia bool // else iPXE
	Switched     bool // its network interface is neutron, else noop
	FastTrack    bool
	InUse        bool // it runs a tenant's system from the start
	Spares       bool // it has a spared disk
	EqualDisks   bool // only their names decide whether its first or its second disk gets an image
	Pair         *Pair

	world        *World
	ipmiQuirk    sim.Fault
	redfishQuirk redfish.Fault
	bootWrites   time.Duration // for so long, if its quirk is a boot that writes flash
	system       atomic.Bool   // it runs the system on its disk
	imageFault   atomic.Value  // of its requests to the image server: a mishap
	apiFault     atomic.Value  // of its agent's requests to the API: a mishap
	disks        disks
	relabelled   bool // an ordinary repair has changed its GUID or its serial number
}

// The quirks with which a BMC still does its job.
var (
	ipmiQuirks = []sim.Fault{
		"", "", sim.OpenBMC, sim.Padding, sim.KeepsBoot, sim.BootAcknowledge, sim.StrictOff, sim.LateOn, sim.DeafOn, sim.Vague,
		sim.StatusErrors, sim.SoftOffLag, sim.Supermicro20, sim.Checksums,
	}
	redfishQuirks = []redfish.Fault{
		"", "", redfish.SlowBoot, redfish.SlowBoot, redfish.SlowBoot, redfish.SilentBoot, redfish.AsksReboot, redfish.AsksReboot, redfish.AsksRestart, redfish.NoTask,
		redfish.SlowDownload, redfish.WritesInBoot, redfish.TaskToJob, redfish.TaskVanishes, redfish.TaskFlickers, redfish.TaskAbandoned, redfish.SlowPower,
		redfish.LateChanges, redfish.AsyncChanges, redfish.SlowShutdown, redfish.NoShutdown, redfish.InPOST, redfish.LateOn,
	}
)

// Durations of the world, for which the conductors' settings must leave room.
const (
	hurry          = 10 // divides the durations of the simulators
	flashTime      = 3 * time.Second
	silentBootTime = 15 * time.Second // below redfish.firmware_activation_time
	// LongestShutdown is how long after its request a slow system goes off.
	LongestShutdown = 10 * time.Second
)

// Stream returns the random numbers of one purpose and one machine. No stream depends on another, or on timing.
func Stream(seed uint64, purpose byte, machine int) *rand.Rand {
	return rand.New(rand.NewPCG(seed, uint64(purpose)<<32|uint64(machine)))
}

// Pick returns one of a list.
func Pick[T any](rnd *rand.Rand, list ...T) T { return list[rnd.IntN(len(list))] }

// Between returns a duration in a range.
func Between(rnd *rand.Rand, least, most time.Duration) time.Duration {
	return least + time.Duration(rnd.Float64()*float64(most-least)).Round(10*time.Millisecond)
}

func newMachine(w *World, p *Pair, i int) *Machine {
	rnd := Stream(w.cfg.Seed, 'm', i)
	m := &Machine{world: w, Index: i, Redfish: rnd.IntN(2) == 0, Switched: p.switched, Pair: p, InUse: rnd.IntN(6) == 0}
	m.VirtualMedia, m.FastTrack = rnd.IntN(3) == 0 && m.Redfish, rnd.IntN(4) == 0 && !m.Switched
	m.chooseDisks(rnd)
	m.ipmiQuirk, m.redfishQuirk = Pick(rnd, ipmiQuirks...), Pick(rnd, redfishQuirks...)
	if m.bootWrites = Pick(rnd, 10*time.Second, 40*time.Second, 20*time.Minute); m.redfishQuirk == redfish.SilentBoot {
		m.bootWrites = silentBootTime
	}
	if p.Unattended { // some quirks make a request fail now and then
		m.ipmiQuirk, m.redfishQuirk = "", ""
		m.InUse = false
	}
	return m
}

func (m *Machine) String() string {
	text := fmt.Sprintf("machine %d: IPMI with quirk %q", m.Index, m.ipmiQuirk)
	if m.Redfish {
		text = fmt.Sprintf("machine %d: Redfish of %s with quirk %q", m.Index, redfish.Vendors()[m.Index%len(redfish.Vendors())], m.redfishQuirk)
	}
	text += fmt.Sprintf(", virtual media %t, Neutron %t, fast track %t", m.VirtualMedia, m.Switched, m.FastTrack)
	return text + fmt.Sprintf(", spared disk %t, equal disks %t, %s", m.Spares, m.EqualDisks, m.Pair)
}

func (m *Machine) bmc() *sim.BMC            { return m.world.fleet.BMC(m.Index) }
func (m *Machine) redfishBMC() *redfish.BMC { return m.world.redfish.BMC(m.Index) }

// assemble gives the simulators the machine's parts.
func (m *Machine) assemble() error {
	m.world.farm.SetDrives(m.Index, m.disks.first)
	if guid := m.Pair.rackGUID; guid != nil {
		m.bmc().SetGUID(*guid)
	}
	if m.Pair.Unattended && m.Index%2 == 0 {
		must(m.world.farm.SetFault(m.Index, agents.NoBMCAddress))
	}
	m.addVIFs()
	if m.InUse {
		m.world.farm.Preinstall(m.Index)
		m.bmc().SetPower(true)
	}
	if !m.Redfish {
		return m.bmc().SetFault(m.ipmiQuirk)
	}
	m.redfishBMC().SetFlashTimes(redfish.FlashTimes{Task: flashTime, Boot: m.bootWrites})
	return m.redfishBMC().SetFault(m.redfishQuirk)
}

// Serial is the serial number of the machine's present board.
func (m *Machine) Serial() string { return m.world.fleet.Hardware(m.Index).Serial }

// Card is the MAC address of the card from which the machine boots now.
func (m *Machine) Card() string { return m.world.farm.Look(m.Index).MAC }

// DriverInfo says where the machine's BMC is now.
func (m *Machine) DriverInfo() map[string]any {
	if m.Redfish {
		return m.world.redfish.DriverInfo(m.Index)
	}
	at, login := m.world.fleet.Addr(m.Index), m.world.fleet.Config()
	return map[string]any{"ipmi_address": at.Addr().String(), "ipmi_port": at.Port(), "ipmi_username": login.User, "ipmi_password": login.Password}
}

// RunsSystem reports whether the machine runs the system on its disk.
func (m *Machine) RunsSystem() bool { return m.system.Load() }

// Write is the tenant's work on a machine that was its own at the given time. It reports whether the system runs.
func (m *Machine) Write(asOf timeline.Time) bool {
	runs := m.RunsSystem()
	if runs {
		m.world.farm.UseDrives(m.Index)
		m.world.cfg.Log.Add(m.Index, timeline.Wrote{AsOf: asOf})
	}
	return runs
}

// ShutDown is the tenant's "poweroff". No system runs in a boot that writes flash.
func (m *Machine) ShutDown() {
	if m.RunsSystem() && !m.redfishBMC().Writing() {
		m.world.cfg.Log.Add(m.Index, timeline.ShutDown{})
		m.bmc().SetPower(false)
	}
}

// Complete adds what the world shows to the last look at a node.
func (m *Machine) Complete(end *timeline.End) {
	disk := m.world.farm.Look(m.Index).Disk
	end.Switched, end.System = m.Switched, disk != nil && disk.Image != ""
	for _, p := range m.ports() {
		if networkName(p.NetworkID) == timeline.Ours {
			end.OwnPorts++
		}
	}
	for card := range timeline.Cards {
		for _, p := range m.ports() {
			if p.Status == "ACTIVE" && m.binds(p, card) { // after a plug that has failed, Neutron shows the port as DOWN
				end.Bound[card] = networkName(p.NetworkID)
			}
		}
	}
}
