// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"net/netip"
	"slices"
	"time"
)

// This file is the BMC as another protocol's front end sees it (internal/sim/redfish).

// Config returns what the fleet was made with.
func (f *Fleet) Config() Config { return f.cfg }

// Index returns the number of the BMC at an address.
func (f *Fleet) Index(a netip.Addr) (int, bool) {
	if b := f.find(a); b != nil {
		return b.index, true
	}
	return 0, false
}

// Condition is how a BMC treats the requests of that protocol.
type Condition struct {
	Dead, LoseReplies bool
	ShowsOn           bool // the power state that it reports, which can lag behind the machine
	Latency           time.Duration
	Password          string
	Boots             int       // how often the machine has started
	Cut               time.Time // when it last lost its power or was reset while it ran
}

// Condition returns the BMC's present condition.
func (b *BMC) Condition() Condition {
	b.mu.Lock()
	defer b.mu.Unlock()
	return Condition{
		Dead: b.dead || pending(b.backAt), LoseReplies: b.mute, ShowsOn: b.showsOn(), Latency: b.delayWithin(b.f.cfg.Profile.Redfish),
		Password: string(b.password()), Boots: b.boots, Cut: b.cut,
	}
}

// Control executes and logs a chassis command ("power on", "power off", "power cycle", "reset", "nmi" or "soft off"), and reports
// whether the BMC accepted it.
func (b *BMC) Control(name string, from netip.AddrPort) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	data := []byte{byte(slices.Index(controlNames, name))}
	cc := b.control(&session{priv: privAdmin}, data)
	b.log(Command{Time: time.Now(), Source: from, NetFn: chassis, Cmd: 2, Name: commandName(chassis, 2, data), Data: data, Completion: cc})
	return cc == ok
}

// SetBootDevice sets the boot flags: pxe, disk, cdrom or bios. Any other name clears them.
func (b *BMC) SetBootDevice(device string, persistent bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.boot.data, b.boot.set = [5]byte{}, time.Time{}
	if code, known := map[string]byte{"pxe": 1, "disk": 2, "cdrom": 5, "bios": 6}[device]; known {
		b.boot.data = [5]byte{0x80, code << 2}
		if persistent {
			b.boot.data[0] |= 0x40
		}
	}
}

// SetLight switches the identify light.
func (b *BMC) SetLight(on bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lightOn, b.lightTill = on, time.Time{}
}

// CD returns the URL of the image in the virtual CD drive, "" if it is empty.
func (b *BMC) CD() string { b.mu.Lock(); defer b.mu.Unlock(); return b.cd }

// SetCD puts an image into the virtual CD drive; "" ejects.
func (b *BMC) SetCD(url string) { b.mu.Lock(); defer b.mu.Unlock(); b.cd = url }

// USB returns the URL of the image in the virtual USB drive, "" if it is empty.
func (b *BMC) USB() string { b.mu.Lock(); defer b.mu.Unlock(); return b.usb }

// SetUSB puts an image into the virtual USB drive; "" ejects.
func (b *BMC) SetUSB(url string) { b.mu.Lock(); defer b.mu.Unlock(); b.usb = url }

// HTTPBoot returns the URL of the image that the firmware fetches in a network boot, "" if it asks DHCP.
func (b *BMC) HTTPBoot() string { b.mu.Lock(); defer b.mu.Unlock(); return b.httpBoot }

// SetHTTPBoot sets that URL.
func (b *BMC) SetHTTPBoot(url string) { b.mu.Lock(); defer b.mu.Unlock(); b.httpBoot = url }

// OnPower sets the function that is called when machine i's power changes. It runs while the BMC is locked and must not call it.
func (f *Fleet) OnPower(changed func(i int, on bool)) { f.onPower.Store(&changed) }
