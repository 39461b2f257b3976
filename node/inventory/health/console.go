// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import "ferrite/node"

// consoleFaults returns the faults of the source FromConsole. The text is fixed, because each attempt may fail in other words.
func consoleFaults(isDown bool) []Fault {
	if !isDown {
		return nil
	}
	return []Fault{{
		ID: "down", Kind: BMC, Condition: "serial console is down", Severity: node.HealthWarning,
		Text: `Output is being lost. "ferrite console NODE" says why. Fix that, or disable the console.`,
	}}
}
