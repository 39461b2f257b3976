// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

// Restoration is what Machines.Boot gets as the device when the firmware boots nothing, and waits for somebody at its
// "Boot Option Restoration" screen.
const Restoration = "restoration"

const makerLenovo = 19046

// nvram is the firmware's store of boot entries.
type nvram struct {
	lenovo  bool
	written bool    // a system has written an entry since the last boot
	flags   [5]byte // the boot flags at that moment
}

// SetLenovo makes the machine a Lenovo: its BMC says so by IPMI, and its firmware takes a boot device that is set after a new UEFI
// boot entry for damage to its NVRAM.
func (b *BMC) SetLenovo() { b.mu.Lock(); defer b.mu.Unlock(); b.nvram.lenovo = true }

// WriteBootEntry is what efibootmgr does on the running machine.
func (b *BMC) WriteBootEntry() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.nvram.written, b.nvram.flags = true, b.boot.data
	b.report(SettingsChanged, "boot entry")
}

// firmwareBoots returns what the machine boots at this start.
func (b *BMC) firmwareBoots() string {
	device, _ := b.bootDevice()
	if b.nvram.lenovo && b.nvram.written && device != "" && b.boot.data != b.nvram.flags {
		device = Restoration
	}
	b.nvram.written = false
	return device
}
