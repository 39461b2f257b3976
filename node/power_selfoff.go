// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

// SelfOffsKey is the key of driver_internal_info with the times at which the machine has switched itself off (P14). It has at most
// SelfOffLimit of them, all from the hour up to the last. Only package belief writes it.
const SelfOffsKey = "self_power_offs"

// SelfOffLimit is the number of such power-offs within an hour after which the machine is not started again.
const SelfOffLimit = 3

// SelfOffs are those times, the oldest first.
type SelfOffs []time.Time

// SelfOffs returns the times that the node has.
func (n *Node) SelfOffs() (times SelfOffs) {
	list, _ := n.DriverInternalInfo[SelfOffsKey].([]any)
	for _, item := range list {
		if at, err := time.Parse(time.RFC3339, Text(item)); err == nil {
			times = append(times, at)
		}
	}
	return times
}

// Last returns the latest time; zero = there is none.
func (s SelfOffs) Last() time.Time {
	if len(s) == 0 {
		return time.Time{}
	}
	return s[len(s)-1]
}

// LeftOff reports whether the power sync has left the machine off, and it has not run since.
func (s SelfOffs) LeftOff() bool { return len(s) >= SelfOffLimit }
