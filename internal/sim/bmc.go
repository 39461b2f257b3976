// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// BMC is one simulated BMC. Its methods may be called from anywhere.
type BMC struct {
	f     *Fleet
	index int
	board atomic.Pointer[Board] // nil = the first one, unchanged; written under mu

	mu          sync.Mutex // guards below
	power       bool
	dead        bool
	refuse      bool // chassis control answers 0xD6 and does nothing
	fault       Fault
	badLogins   int       // in a row
	lockedTill  time.Time // fault Lockout
	onTill      time.Time // fault SoftOffLag: until then it says that it is on
	stale       staleState
	shutdown    *time.Timer // nil = none is under way
	backAt      time.Time   // until then the BMC restarts
	trouble     trouble     // of the last power command
	held        hold
	secret      string         // password, "" = Config.Password
	silent      bool           // the command under way gets no answer
	mute        bool           // chassis control and boot options are carried out, but never answered
	latency     *time.Duration // instead of the fleet's
	account     account
	boot        boot
	nvram       nvram
	fru         *FRU // nil = it follows from the Hardware
	ack         acknowledge
	sessions    []*session
	byPort      map[netip.AddrPort]*session // fault Pyghmi
	polls       uint64
	logged      []Command // the last ringSize, oldest first
	lastID      uint32
	sdr         *repository // nil = standard
	sdrVersion  byte        // in the time of the last change
	sel         [][16]byte
	lastEvent   uint16
	defects     []Defect
	defectLabel string
	reserve     uint16    // newest reservation of the SDR repository and the SEL
	lightTill   time.Time // Chassis Identify
	lightOn     bool      // until it is switched off
	boots       int
	cut         time.Time // when the running machine last lost its power or was reset
	cd          string    // URL of the virtual CD
	usb         string    // URL of the virtual USB drive
	httpBoot    string    // URL that a network boot fetches instead of asking DHCP
	solFault    SOLFault
	serial      *serial // nil until the console is used

	bridgeFault BridgeFault
	relayed     uint32 // messages for the blade since that was set
}

// boot is the system boot options that matter (IPMI 28.13): parameter 5 and what keeps it.
type boot struct {
	data  [5]byte
	set   time.Time
	keep  bool // parameter 3: do not clear the flags after 60 s
	inUse byte // parameter 0
}

// keepFlags is how long boot flags live without parameter 3.
const keepFlags = 60 * time.Second

const ringSize = 64

// Command is one command that a BMC has executed. Polls (Get Chassis Status) are only counted.
type Command struct {
	Time       time.Time
	Source     netip.AddrPort
	Session    uint32
	NetFn, Cmd byte
	Name       string
	Data       []byte
	Completion byte
}

// Power reports whether the machine is on.
func (b *BMC) Power() bool { b.mu.Lock(); defer b.mu.Unlock(); return b.power }

// SetPower switches the machine without a command: a pulled plug, a pressed button, its own operating system.
func (b *BMC) SetPower(on bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.stale = staleState{}
	b.switchPower(on)
}

// SetDead makes the BMC stop or resume responding. A dead BMC forgets its sessions, and returns as from a restart.
func (b *BMC) SetDead(dead bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.dead && !dead {
		b.comeBack(time.Now())
	}
	b.dead = dead
	if dead {
		b.reset()
	}
}

// SetLatency sets how long replies take, instead of the fleet's.
func (b *BMC) SetLatency(d time.Duration) { b.mu.Lock(); defer b.mu.Unlock(); b.latency = &d }

// SetRefusePower makes chassis control fail.
func (b *BMC) SetRefusePower(refuse bool) { b.mu.Lock(); defer b.mu.Unlock(); b.refuse = refuse }

// SetPassword changes the password; open sessions stay.
func (b *BMC) SetPassword(p string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.applyDuePassword()
	b.secret = p
}

func (b *BMC) password() []byte {
	b.applyDuePassword()
	p := []byte(b.f.cfg.Password)
	if b.secret != "" {
		p = []byte(b.secret)
	}
	if b.fault == Password16 {
		p = p[:min(16, len(p))]
	}
	return p
}

// SetLoseReplies makes the BMC carry out chassis control and boot options without answering them, as when the reply is lost or the
// client has died.
func (b *BMC) SetLoseReplies(lose bool) { b.mu.Lock(); defer b.mu.Unlock(); b.mute = lose }

// Sessions counts the live sessions.
func (b *BMC) Sessions() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := 0
	for _, s := range b.sessions {
		if s.active && time.Since(s.last) < sessionIdle {
			n++
		}
	}
	return n
}

// Polls counts Get Chassis Status.
func (b *BMC) Polls() uint64 { b.mu.Lock(); defer b.mu.Unlock(); return b.polls }

// ReadsHealth reports whether a command only reads sensors or the event log.
func (c Command) ReadsHealth() bool {
	const sensors, storage, clearLog = 0x04, 0x0a, 0x47
	return c.NetFn == sensors || c.NetFn == storage && c.Cmd != clearLog
}

// Commands are the last commands that were executed, oldest first. Those that read health are dropped first.
func (b *BMC) Commands() []Command {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.logged)
}

// BootDevice is what the machine boots from next, "" = its own order.
func (b *BMC) BootDevice() (device string, persistent bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.bootDevice()
}

func (b *BMC) bootDevice() (device string, persistent bool) {
	d := b.flags()
	if d[0]&0x80 == 0 || !b.heeds() {
		return "", false
	}
	return bootNames[d[1]>>2&0xf], d[0]&0x40 != 0
}

var bootNames = map[byte]string{1: "pxe", 2: "disk", 3: "safe", 5: "cdrom", 6: "bios", 9: "disk"}

// flags are the boot flags as they are now: cleared after 60 s unless parameter 3 keeps them.
func (b *BMC) flags() [5]byte {
	if !b.boot.keep && !b.boot.set.IsZero() && time.Since(b.boot.set) > keepFlags {
		b.boot.data[0] &^= 0x80
	}
	return b.boot.data
}

// report passes an event of the BMC's machine to the witness. A chassis controller has no machine.
func (b *BMC) report(kind EventKind, detail string) {
	if !b.isController() {
		b.f.Report(b.index, kind, detail)
	}
}

func (b *BMC) log(c Command) {
	if len(b.logged) == ringSize {
		oldest := max(0, slices.IndexFunc(b.logged, Command.ReadsHealth)) // one check of the sensors would push all else out
		b.logged = slices.Delete(b.logged, oldest, oldest+1)
	}
	b.logged = append(b.logged, c)
	if mutating(c.NetFn, c.Cmd) {
		b.report(Commanded, c.Name)
	}
}

// switchPower changes the machine's power; one-time boot flags are used up when it comes on.
func (b *BMC) switchPower(on bool) {
	was := b.power
	b.power = on
	if was && !on {
		b.cut = time.Now()
		b.cancelShutdown()
	}
	if !on && b.serial != nil {
		b.serial.machine.Off()
	}
	if b.isController() { // it has no machine
		return
	}
	if changed := b.f.onPower.Load(); changed != nil && on != was {
		(*changed)(b.index, on)
	}
	if was && !on {
		b.f.Report(b.index, GoesOff, "")
	}
	switch {
	case on && !was:
		b.start()
	case was && !on && b.f.machines != nil:
		b.f.machines.Off(b.index)
	}
}

// start boots the machine and consumes one-time flags.
func (b *BMC) start() {
	b.boots++
	b.cancelShutdown()
	if b.serial != nil {
		device, _ := b.bootDevice()
		b.serial.boot(device)
	}
	if b.f.machines != nil && !b.isController() {
		device := b.firmwareBoots()
		b.f.Report(b.index, Boots, device)
		b.f.machines.Boot(b.index, device)
	}
	if once := b.flags()[0]&0xc0 == 0x80; once && b.heeds() && b.fault != KeepsBoot {
		b.boot.data[0] &^= 0x80 // the rest stays, and means nothing
	}
	b.ack.write(handledByBIOS, 0)
}

var controlNames = []string{"power off", "power on", "power cycle", "reset", "nmi", "soft off"}

func commandName(netfn, cmd byte, data []byte) string {
	switch {
	case netfn == 0 && cmd == 2 && len(data) > 0 && int(data[0]) < len(controlNames):
		return "chassis control: " + controlNames[data[0]]
	case netfn == 0 && cmd == 8 && len(data) > 0:
		return fmt.Sprintf("set boot option %d", data[0]&0x7f)
	}
	if n, ok := names[[2]byte{netfn, cmd}]; ok {
		return n
	}
	return fmt.Sprintf("netfn 0x%02x command 0x%02x", netfn, cmd)
}

var names = map[[2]byte]string{
	{0, 1}: "get chassis status", {0, 2}: "chassis control", {0, 8}: "set boot option", {0, 4}: "chassis identify", {0, 9}: "get boot options", {6, 1}: "get device id",
	{6, 2}: "cold reset", {6, 3}: "warm reset", {6, 4}: "get self test", {6, 0x37}: "get system guid", {6, 8}: "get device guid",
	{6, 0x38}: "get channel authentication capabilities", {6, 0x3b}: "set session privilege level", {6, 0x3c}: "close session",
	{6, 0x3d}: "get session info", {6, 0x54}: "get channel cipher suites", {0xa, 0x20}: "get sdr repository info", {0xa, 0x40}: "get sel info",
	{0xa, 0x22}: "reserve sdr repository", {0xa, 0x23}: "get sdr", {0xa, 0x42}: "reserve sel", {0xa, 0x43}: "get sel entry", {0xa, 0x47}: "clear sel",
	{6, 0x46}: "get user name", {6, 0x47}: "set user password", {6, 0x48}: "activate payload", {6, 0x49}: "deactivate payload", {6, 0x4b}: "get payload instance info",
	{0xa, 0x48}: "get sel time", {4, 0x23}: "get sensor reading factors", {4, 0x25}: "get sensor hysteresis", {4, 0x27}: "get sensor thresholds", {4, 0x2d}: "get sensor reading",
}
