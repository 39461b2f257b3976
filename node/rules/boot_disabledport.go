// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"

	"ferrite/node"
)

// disabledPortText names a port that was passed over, and the way to enable it. A card may have moved to another machine, so only an
// operator can decide that.
func disabledPortText(n *node.Node) string {
	p := n.DisabledPort()
	return fmt.Sprintf("the card %s has asked what to boot, but its port has pxe_enabled false, and no enabled port has asked. "+
		`If this card should boot, run "baremetal node maintenance set %s", "baremetal port set %s --pxe-enabled" `+
		`and "baremetal node maintenance unset %[2]s"`, p.Address, n.UUID, p.UUID)
}

// disabledPortError is the last_error of a node that still waits.
func disabledPortError(n *node.Node) string {
	return "The node waits: " + disabledPortText(n) +
		". Then abort the operation, and begin it again; after a cleaning, that takes manage and provide."
}

// dropDisabledPortError runs in every commit. It ends that error when the machine has booted after all, or is booted anew.
func dropDisabledPortError(n, old *node.Node) {
	ended := old.DisabledPort() != nil && n.DisabledPort() == nil
	if ended {
		n.DropError(node.NoteDisabledPort)
	}
}
