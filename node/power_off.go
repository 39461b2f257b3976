// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

// A power-off can take effect long after its command: a system takes its time to shut down, and a BMC may act without an answer.

// SwitchedAtKey is the key of driver_internal_info with the time of the last power command, by the clock of the node's owner.
const SwitchedAtKey = "last_power_state_change"

// SwitchedAtLayout is the format of that time, in UTC.
const SwitchedAtLayout = "2006-01-02T15:04:05.000000"

// SwitchedAt returns that time; zero = Ferrite has not switched the machine.
func (n *Node) SwitchedAt() time.Time {
	at, _ := time.Parse("2006-01-02T15:04:05", Text(n.DriverInternalInfo[SwitchedAtKey])) // it accepts any fraction of a second
	return at
}

// CutsPower reports whether the operation is switching its machine off or resetting it. The operation may be nil.
func (i *Intent) CutsPower() bool {
	switch {
	case i == nil:
		return false
	case i.IsPowerAction():
		return i.Target != PowerOn
	case i.StaysOn: // a reset takes the place of the power-on
		return i.Switches() == PowerOn
	default:
		return i.Switches() == PowerOff
	}
}

// MayGoOff reports whether a power-off that Ferrite no longer waits for may still take effect.
func (n *Node) MayGoOff(now time.Time) bool { return now.Before(n.MayGoOffTill) }
