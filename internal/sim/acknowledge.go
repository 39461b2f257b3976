// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

// acknowledge is the boot option "boot info acknowledge" (IPMI 28.13, parameter 4): a client that sets a boot device writes ones, and
// each party that has used it, the BIOS first, clears its bit.
type acknowledge struct {
	bits    byte
	written bool
}

const (
	handledByBIOS = 0x01 // 0 = it has used the boot flags
	leftOver      = 0xfe // the value after a tool wrote FFh and the machine booted
)

func (a *acknowledge) write(mask, data byte) {
	if data&mask != 0 {
		a.written = true
	}
	a.bits = a.bits&^mask | data&mask
}

// acknowledged returns the option's current value. Fault BootAcknowledge simulates an earlier write by another tool.
func (b *BMC) acknowledged() byte {
	if b.fault == BootAcknowledge && !b.ack.written {
		return leftOver
	}
	return b.ack.bits
}

// heeds reports whether the machine's BIOS uses boot flags: with fault BootAcknowledge only if nobody has written the option, or
// if it says that the BIOS has not used them yet.
func (b *BMC) heeds() bool {
	a := b.acknowledged()
	return b.fault != BootAcknowledge || a == 0 || a&handledByBIOS != 0
}
