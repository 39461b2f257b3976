// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"

	"ferrite/node"
)

// disabledPortText names a port that was passed over, and the way to enable it. A card may have moved to another machine, so only an
// operator can decide that.
func disabledPortText(p *node.DisabledPort) string {
	return fmt.Sprintf("the card %s has asked what to boot, but its port has pxe_enabled false, and no enabled port has asked. "+
		`If this card should boot, run "baremetal port set %s --pxe-enabled" while the node is in maintenance`, p.Address, p.UUID)
}

// disabledPortError is the last_error of a node that still waits.
func disabledPortError(p *node.DisabledPort) string {
	return "The node waits: " + disabledPortText(p) + ". Then abort the operation, and begin it again."
}

// dropDisabledPortError runs in every commit. It ends that error when the machine has booted after all, or is booted anew.
func dropDisabledPortError(n, old *node.Node) {
	port := old.DisabledPort()
	ended := port != nil && n.DisabledPort() == nil
	if ended && n.LastError == disabledPortError(port) {
		n.LastError = ""
	}
}
