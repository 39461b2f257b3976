// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/internal/sim"
)

// State is what a machine is doing.
type State string

// The states of a machine.
const (
	Off      State = "off"
	Firmware State = "firmware" // booting
	Lookup   State = "lookup"   // the agent runs, and looks for its node
	Agent    State = "agent"    // it takes commands
	Lost     State = "lost"     // the agent hangs or has no token, and says nothing until the machine restarts
	Rescue   State = "rescue"   // the rescue system: the agent has ended
	Locked   State = "locked"   // the agent has ended, and the network is down
	System   State = "system"   // booted from its disk
	Nothing  State = "nothing"  // there was nothing to boot

	Installer State = "installer" // a system's own setup program runs
)

// machine is one machine. No method of its BMC is called while it is locked: the BMC calls Boot and Off under its own lock.
type machine struct {
	farm  *Farm
	index int

	card, serial atomic.Pointer[string] // nil = those that the fleet gives it

	mu       sync.Mutex // guards below
	life     int        // generation, incremented at each start and stop; timers of older ones do nothing
	state    State      // "" = off
	note     string     // why it is stuck, or the last event
	boots    int
	installs int      // how often an installer has erased the disk
	agent    *process // nil = none
	node     string
	disk     *Disk // nil = empty
	told     []Command
	refused  int
	beats    int
	lastBeat time.Time
	fault    Fault
	harmed   bool // a one-time fault has fired
	steps    int  // that were begun

	drives      []Drive // nil = the usual one, still untouched
	systemDrive int     // the one that holds disk

	rescueHash string
	volumes    []Volume // that the running system has booted from
}

// Boot implements sim.Machines.
func (f *Farm) Boot(i int, device string) {
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	life := m.end(Firmware)
	m.boots++
	f.later(m.takes(f.profile.Boot, f.cfg.Boot), func() { m.boot(life, device, 0) })
}

// Off implements sim.Machines.
func (f *Farm) Off(i int) {
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	m.end(Off)
}

// end ends what runs on the machine; the caller holds mu.
func (m *machine) end(next State) int {
	m.life++
	m.endAgent()
	m.state, m.note, m.rescueHash, m.volumes = next, "", "", nil
	return m.life
}

// moves changes the state, if life is still the current generation.
func (m *machine) moves(life int, to State, note string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.life != life {
		return false
	}
	m.state, m.note = to, note
	return true
}

func (m *machine) report(kind sim.EventKind, detail string) {
	m.farm.fleet.Report(m.index, kind, detail)
}

const (
	bootTries = 10 // as long as iPXE retries
	bootPause = 5 * time.Second
)

// boot is the firmware: from the device, and from the disk if the network has nothing.
func (m *machine) boot(life int, device string, try int) {
	m.mu.Lock()
	written := m.disk.bootable()
	if m.fault == FixedOrder {
		device = "cdrom" // an empty drive leads to the network
	}
	m.mu.Unlock()
	switch device {
	case "pxe", "cdrom":
	case sim.Restoration:
		m.moves(life, Nothing, `the firmware waits at its "Boot Option Restoration" screen: a boot device was set after the UEFI boot entry`)
		return
	case "":
		if written {
			m.fromDisk(life, "")
			return
		}
	default:
		m.fromDisk(life, "")
		return
	}
	r, err := m.load(device)
	switch {
	case errors.Is(err, errAtPrompt):
		m.moves(life, Nothing, err.Error())
	case err != nil && try < bootTries:
		if m.moves(life, Firmware, err.Error()) {
			m.farm.later(m.farm.cfg.pause(bootPause), func() { m.boot(life, device, try+1) })
		}
	case err != nil:
		m.report(sim.BootServerLost, err.Error())
		m.fromDisk(life, "given up: "+err.Error())
	case r == nil:
		m.fromDisk(life, "the boot server has nothing for "+m.mac())
	case r.volumes != nil:
		m.fromVolume(life, r.volumes)
	case r.params[kickstartParam] != "" || r.params[stage2Param] != "":
		m.runInstaller(life, r.params)
	case r.params["root"] == "/dev/ram0" && r.params["ipa-api-url"] == "":
		m.moves(life, System, "runs from a ramdisk")
	case m.farm.cfg.Start > 0:
		m.farm.later(m.farm.cfg.Start, func() { m.run(life, r.params) })
	default:
		m.run(life, r.params)
	}
}

func (m *machine) fromDisk(life int, why string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.life != life {
		return
	}
	if m.state, m.note = System, why; !m.disk.bootable() {
		m.state, m.note = Nothing, strings.TrimPrefix(why+"; the disk has no system", "; ")
		return
	}
	m.report(sim.SystemStarts, why)
}

// hardware returns what the machine's SMBIOS tables say.
func (m *machine) hardware() sim.Hardware {
	h := m.farm.fleet.Hardware(m.index).OrPlain(m.index)
	if serial := m.serial.Load(); serial != nil {
		h.Serial = *serial
	}
	return h
}

// load asks the boot server for a ramdisk; nil = it has none for this machine.
func (m *machine) load(device string) (*ramdisk, error) {
	f := m.farm
	if image := f.fleet.BMC(m.index).CD(); device == "cdrom" && image != "" {
		return m.loadCD(image)
	}
	if image := f.fleet.BMC(m.index).HTTPBoot(); device == "pxe" && image != "" {
		return m.loadCD(image)
	}
	own := &ramdisk{params: map[string]string{"ipa-api-url": f.cfg.APIURL}}
	if f.cfg.BootURL == "" {
		return own, nil
	}
	where := strings.TrimRight(f.cfg.BootURL, "/") + "/boot/mac/" + strings.ReplaceAll(m.mac(), ":", "-")
	if f.cfg.BootFile != nil {
		if folder, named := strings.CutSuffix(f.cfg.BootFile(m.mac()), "/ipxe"); named {
			where = folder + "/mac/" + strings.ReplaceAll(m.mac(), ":", "-")
		}
	}
	where += fmt.Sprintf("?serial=%x", m.hardware().Serial) // as the first script makes iPXE do
	status, script, err := f.ask(http.MethodGet, where, nil, nil)
	switch {
	case err != nil && f.cfg.APIURL != "":
		return own, nil
	case err != nil:
		return nil, fmt.Errorf("asking for a boot script: %w", err)
	case status == http.StatusNotFound:
		return nil, nil
	case status != http.StatusOK:
		return nil, fmt.Errorf("asking for a boot script: status %d", status)
	}
	from, err := url.Parse(where)
	if err != nil {
		return nil, err
	}
	if volumes := sanVolumes(string(script)); volumes != nil {
		return &ramdisk{volumes: volumes}, f.logIn(volumes)
	}
	if image := sanImage(string(script)); image != "" {
		return m.loadCD(image)
	}
	r, again := parse(string(script), from, m.mac())
	if again {
		return nil, errors.New("the boot server says that it is not ready yet")
	}
	if r == nil {
		return nil, nil
	}
	type bootFile struct{ name, url string }
	files := []bootFile{{"kernel", r.kernel}, {"initrd", r.initrd}}
	for i, file := range r.further {
		files = append(files, bootFile{fmt.Sprint("initrd number ", i+2), file})
	}
	for _, file := range files {
		if file.url == "" {
			return nil, fmt.Errorf("the boot script has no %s", file.name)
		}
		if !local(file.url) {
			continue
		}
		if status, err = f.askAsFirmware(file.url); err == nil && status != http.StatusOK {
			err = fmt.Errorf("status %d", status)
		}
		if err == nil {
			err = m.loadFile(file.url)
		}
		if err != nil {
			return nil, fmt.Errorf("loading the %s: %w", file.name, err)
		}
	}
	if r.params["ipa-api-url"] == "" && r.params["root"] == "" && f.cfg.APIURL != "" {
		r.params["ipa-api-url"] = f.cfg.APIURL
	}
	return r, nil
}

// errAway is the error for an API that is not on loopback.
var errAway = errors.New("it is not on loopback, where all simulated machines are")
