// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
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

// Manner says how it is treated.
func (ContinueInspection) Manner() Manner { return told("continue inspection") }

// Findings are the changes that hooks and inspection rules derive from an Inspection. They are committed together, except that very many ports go first.
type Findings struct {
	Err      string           // why the inspection fails; "" = it does not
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

var listCards = StepSpec{Interface: "management", Step: StepListCards, Kept: true}

// forPorts is the argument of a power_off that runs listCards instead. Version 0.4.0 stores and reads that step in this form.
const forPorts = "for_ports"

// PreCreatedPorts is the key in driver_internal_info that lists the addresses whose ports were created from the BMC's list and still
// await the agent's inventory.
const PreCreatedPorts = "pre_created_ports"

// Inspects reports whether the machine's agent is to send an inventory.
func (n *Node) Inspects() bool {
	i := cmp.Or(n.Paused, n.Intent)
	return i != nil && i.Agent && n.ProvisionState.flow().inventory
}

// Discovered reports whether auto-discovery enrolled the node and nobody has managed it yet.
func (n *Node) Discovered() bool {
	return n.ProvisionState == Enroll && n.DriverInternalInfo[AutoDiscovered] == true
}

// TakesInventory reports whether an inventory from the network may change the node.
func (n *Node) TakesInventory() bool {
	return n.Inspects() || n.Discovered() && n.InspectionFinishedAt.IsZero()
}

// apply stores the result of an in-band inspection in one entry, before the agent gets its answer.
func (m ContinueInspection) apply(s *step) (Decision, error) {
	op, n := m.MsgName(), s.n
	switch {
	case !n.TakesInventory():
		return Decision{}, refuse(op, n, NotFound, "Resource could not be found.")
	case n.Inspects() && cmp.Or(n.Paused, n.Intent).Inventoried: // the agent missed the response and retries
		return Decision{}, nil
	case n.Inspects() && n.Paused == nil && n.Intent.Released == nil && n.Intent.switches() == PowerOn:
		// A takeover can confirm the power later than the agent reports, and the agent gives up after five tries.
		if s.acceptFindings(n.Intent) == nil {
			return s.commit()
		}
	}
	if err := s.locked(op); err != nil {
		return Decision{}, err
	}
	if n.Discovered() {
		return s.discovered()
	}
	if err := s.goOn(); err != nil {
		return Decision{}, err
	}
	if err := s.acceptFindings(n.Intent); err != nil {
		return s.failFlow("", "Failed to inspect node %s: %s", n.UUID, err)
	}
	if s.awaitsFirstHeartbeat(n.Intent) {
		return s.pause(WaitAgent)
	}
	return s.stepDone(Done{})
}

// discovered takes the first inventory of a node that auto-discovery enrolled. The node stays in enroll, and its power is left alone.
func (s *step) discovered() (Decision, error) {
	i := Intent{Verb: VerbSteps}
	if err := s.acceptFindings(&i); err != nil {
		s.fail(inspection.history, "Failed to inspect discovered node %s: %s", s.n.UUID, err)
		return s.commit()
	}
	s.n.LastError, s.n.InspectionFinishedAt = "", s.env.Now
	s.history(inspection.history, "The node was enrolled by auto-discovery.", false)
	if len(i.Steps) > 0 {
		s.begin(i)
	}
	return s.commit()
}

// acceptFindings changes the node under the rules of a PATCH and queues the webhooks in i. After an error nothing has changed.
func (s *step) acceptFindings(i *Intent) error {
	f := s.env.Facts.Findings
	if f == nil {
		return errors.New("this conductor cannot process inventories")
	}
	if f.Err != "" {
		return errors.New(f.Err)
	}
	if f.Want != nil {
		before := *s.n
		m := UpdateNode{Want: f.Want, Changed: f.Changed, ResetInterfaces: f.Want.Driver != s.n.Driver}
		s.assign(m)
		if err := s.patchRules("inspect", m); err != nil {
			*s.n = before
			return fmt.Errorf("the inspection rules make a change that is not allowed: %w", err)
		}
		s.sideEffects(m)
		s.n.Traits = f.Want.Traits
	}
	for _, line := range f.Log {
		s.history(inspection.history, line, false)
	}
	for _, args := range f.Webhooks {
		i.Steps = append(slices.Clone(i.Steps), StepSpec{Step: StepWebhook, Args: map[string]any{WebhookArgs: args}})
	}
	s.n.DriverInternalInfo = Without(s.n.DriverInternalInfo, PreCreatedPorts)
	i.Inventoried, s.d.Findings = true, f
	return nil
}

// acceptPorts stores the ports for the cards that a BMC has listed. The agent can do without them, so a failure is only noted.
func (s *step) acceptPorts() {
	f := s.env.Facts.Findings
	if f.Err != "" {
		s.history(inspection.history, "No ports were created from the BMC's list of network cards: "+f.Err, true)
		return
	}
	for _, line := range f.Log {
		s.history(inspection.history, line, false)
	}
	if len(f.Created) > 0 {
		s.n.DriverInternalInfo = With(s.n.DriverInternalInfo, PreCreatedPorts, f.Created)
	}
	s.d.Findings = f
}
