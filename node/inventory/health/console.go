// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"strings"

	"ferrite/node"
)

// consoleFaults returns the faults of the source FromConsole for the ConsoleError of a node.
func consoleFaults(consoleError string) []Fault {
	if consoleError == "" {
		return nil
	}
	_, reason, _ := strings.Cut(consoleError, ": ") // the rest names the node and the conductor
	return []Fault{{
		ID: "down", Kind: BMC, Condition: "serial console is down", Severity: node.HealthWarning,
		Text: "Output is being lost. Fix the cause, or disable the console. The last attempt: " + reason,
	}}
}
