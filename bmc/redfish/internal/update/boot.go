// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"slices"
	"time"

	"ferrite/node"
)

// bootSigns are the properties of a system that show the firmware's part of a boot. They leave out the states in which a machine
// without an operating system stays for ever.
var bootSigns = []struct{ keys, values []string }{
	{[]string{"PowerState"}, []string{"PoweringOn"}},
	{[]string{"BootProgress", "LastState"}, []string{
		"PrimaryProcessorInitializationStarted", "BusInitializationStarted", "MemoryInitializationStarted",
		"SecondaryProcessorInitializationStarted", "PCIResourceConfigStarted",
	}},
	{[]string{"Oem", "Hpe", "PostState"}, []string{"Reset", "InPost", "InPostDiscoveryStart"}},
	{[]string{"Oem", "Hp", "PostState"}, []string{"Reset", "InPost", "InPostDiscoveryStart"}},
}

func showsBoot(system object) bool {
	for _, sign := range bootSigns {
		if slices.Contains(sign.values, system.Text(sign.keys...)) {
			return system.Text("PowerState") != "Off"
		}
	}
	return false
}

// noteBoot notes whether the machine of an update boots.
func noteBoot(t *node.BMCTask, l Look) {
	if t.Booting && !l.Booting {
		t.BootEnded = l.At
	}
	t.Booting = l.Booting && Flashes(t)
}

// lastReset returns when the machine or the BMC was last reset for a task; zero = neither was.
func lastReset(t *node.BMCTask) time.Time {
	if t.Restarted.After(t.Booted) {
		return t.Restarted
	}
	return t.Booted
}

// finishesBoot reports whether a boot goes on although the update's result is known. Some BMCs never take their last boot state back,
// so this ends after the activation time.
func (r Rules) finishesBoot(t *node.BMCTask) bool {
	return t.Booting && !t.Booted.IsZero() && !r.lasted(t.Booted, r.Activation)
}

// StillBoots reports whether the boot of a verified update goes on. The BMC may not have shown it at the moment of the power on.
func (b BMC) StillBoots(t node.BMCTask) bool {
	t.Booting = showsBoot(b.System)
	return b.finishesBoot(&t)
}

// mayStillWrite reports whether a reset may yet write or activate an image whose version has not appeared. A shown boot counts
// however long it takes, and for a while after its end, because firmware may boot several times. The fixed time is the last resort.
func (r Rules) mayStillWrite(t *node.BMCTask) bool {
	bootEnded := t.BootEnded.After(t.Booted)
	switch {
	case t.Booting, bootEnded && !r.lasted(t.BootEnded, settlingTime):
		return true
	case bootEnded && !expectsVersion(t):
		return false
	default:
		return !r.lasted(lastReset(t), r.Activation)
	}
}

// writesAfterReset reports whether a task has ended, and the reset since then may still be writing.
func (r Rules) writesAfterReset(t *node.BMCTask, l Look) bool {
	switch {
	case !Flashes(t) || lastReset(t).IsZero():
		return false
	case t.Failure != "", shown(t, l):
		return r.finishesBoot(t)
	default:
		return r.mayStillWrite(t)
	}
}
