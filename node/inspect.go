// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Inspection is what an agent or a BMC reports about a machine's hardware.
type Inspection struct {
	Properties   map[string]any    // merged into the node's properties
	Capabilities map[string]string // merged into properties.capabilities
	NICs         []NIC             // each gets a port unless it has one
	Inventory    map[string]any    // JSON values in the agent's layout; nil = nothing to store
	PluginData   map[string]any    // JSON values
}

// NIC is a network card that an inspection found.
type NIC struct {
	Address string // MAC
	PXE     bool   // the machine can boot from it
}

func (s *step) startInspect(op string, _ SetProvision) error {
	if err := s.runs(op, "inspect"); err != nil {
		return err
	}
	return s.flow("inspect", Intent{Verb: VerbInspect})
}
