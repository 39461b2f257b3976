// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Ironic's clients know nothing of a stop, so it shows in the fields that they read (I7). The record keeps its own values.

// ShownPower is the API's power_state. While that is unknown, Nova neither chooses the node nor acts on its instance.
func (n *Node) ShownPower() PowerState {
	if n.WrongMachine() {
		return PowerUnknown
	}
	return n.PowerState
}

// ShownHealth is the API's health. Metal3 reports it even of a host that has no work to do. A node without a health gets none,
// because Metal3 would keep that value after the stop.
func (n *Node) ShownHealth() string {
	if n.WrongMachine() && n.Health != "" {
		return "Critical"
	}
	return n.Health
}
