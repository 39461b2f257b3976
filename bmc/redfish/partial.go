// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import "ferrite/node"

// takesPartial reports whether a call can do with a system of which the BMC has failed to read a part (engine.Caller.Partial).
func takesPartial(n *node.Node, command string) bool {
	if command == powerStatus || command == listTasks {
		return true
	}

	inFlow := n.Intent != nil && len(n.Intent.Steps) > 0    // it would stop the machine, and fail in its next step
	guarded := n.Guard.HasTask()                            // the missing part may be the sign of a write
	setsDevice := n.DriverInternalInfo[storedDevice] != nil // or a boot override
	if inFlow || guarded || setsDevice {
		return false
	}

	for _, r := range resets {
		if r.command == command {
			return true
		}
	}
	return false
}

// isPartial reports whether the system, as read last, has come with an error.
func (m *machine) isPartial() bool { return m.system.Object("error") != nil }
