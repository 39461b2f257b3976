// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
)

// Inspection is what an agent or a BMC reports about a machine's hardware.
type Inspection struct {
	Properties   map[string]any    // merged into the node's properties
	Capabilities map[string]string // merged into properties.capabilities
	NICs         []NIC             // each gets a port unless it has one
	Inventory    map[string]any    // JSON values in the agent's layout; nil = nothing to store
	PluginData   map[string]any    // JSON values
	Missing      []string          // parts that could not be read, each with the reason
	PortsOnly    bool              // it only prepares an inspection by the agent: NICs get ports, and no rule runs
}

// NIC is a network card that an inspection found.
type NIC struct {
	Address string // MAC
	PXE     bool   // the machine can boot from it
}

// ContinueInspection is POST /v1/continue_inspection: an agent delivers its inventory. The reply is nil.
type ContinueInspection struct {
	Inventory  map[string]any
	PluginData map[string]any
}

// MsgName names the message.
func (ContinueInspection) MsgName() string { return "ContinueInspection" }

// Handling says how it is treated.
func (ContinueInspection) Handling() Handling { return told("continue inspection") }

// Findings are the changes that hooks and inspection rules derive from an Inspection. They are committed together, except that very many ports go first.
type Findings struct {
	Err      string           // why the inspection fails; "" = it does not
	Stray    *StrayAgent      // with Err: the agent runs on another machine
	Machine  *AgentSeen       // nil = no agent was compared with the node
	Want     *Node            // the node with the changes, traits included
	Changed  []string         // wire names of the changed fields
	Log      []string         // for the node's history
	Webhooks []map[string]any // arguments of the api-call actions, in order
	Created  []any            // MAC addresses of the new ports
	Records  any              // ports and inventory in the caller's form; the rules only pass them on
}

// AutoDiscovered is the key in driver_internal_info and plugin data that marks a node enrolled by auto-discovery.
const AutoDiscovered = "auto_discovered"

// StepWebhook runs an api-call action. Its arguments are below WebhookArgs, a key whose value is sealed (L3).
const (
	StepWebhook = "api-call"
	WebhookArgs = "secret"
)

// StepListCards is the step in which a management driver reads the machine's network cards from the BMC.
const StepListCards = "list_network_cards"

// ListCardsStep is the step in which a BMC lists the machine's network cards.
var ListCardsStep = StepSpec{Interface: "management", Step: StepListCards, Kept: true}

// ForPortsArg is the argument of a power_off that runs listCards instead. Version 0.4.0 stores and reads that step in this form.
const ForPortsArg = "for_ports"

// PreCreatedPorts is the key in driver_internal_info that lists the addresses whose ports were created from the BMC's list and still
// await the agent's inventory.
const PreCreatedPorts = "pre_created_ports"

// Inspects reports whether the machine's agent is to send an inventory.
func (n *Node) Inspects() bool {
	i := cmp.Or(n.Paused, n.Intent)
	return i != nil && i.Agent && n.ProvisionState.Flow().Inventory
}

// Discovered reports whether auto-discovery enrolled the node and nobody has managed it yet.
func (n *Node) Discovered() bool {
	return n.ProvisionState == Enroll && n.DriverInternalInfo[AutoDiscovered] == true
}

// TakesInventory reports whether an inventory from the network may change the node.
func (n *Node) TakesInventory() bool {
	return n.Inspects() || n.Discovered() && n.InspectionFinishedAt.IsZero()
}
