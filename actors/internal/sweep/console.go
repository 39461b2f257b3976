// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import "ferrite/node"

// takesReadings reports whether a node is in power sync. The restore of a console reserves its node for long just when
// the BMC is lost. The readings go on meanwhile, as evidence about the network (S21), and the rules ignore them.
func takesReadings(n *node.Node) bool {
	if !n.RestoresConsole() {
		return node.SyncSkipped(n) == ""
	}

	unreserved := *n
	unreserved.Intent = nil
	return node.SyncSkipped(&unreserved) == ""
}

// checkAfterLostConsole reads a BMC out of turn if it has answered so far, and its console has just broken.
func (e *entry) checkAfterLostConsole(n *node.Node) {
	answered := e.lastAnswer() != 0 && !e.failure().Failed()
	if answered && n.RestoresConsole() && n.ConsoleError == "" {
		e.pace.hinted.Store(true)
		e.reschedule()
	}
}
