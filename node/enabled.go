// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/prose"
)

// Refuses returns an error unless these interfaces of the node are enabled. enabled_hardware_types and enabled_X_interfaces also apply
// to existing nodes: operators use them to keep Ferrite away from a kind of machine.
func (p *Policy) Refuses(op string, n *Node, kinds ...string) error {
	if len(p.HardwareTypes) > 0 && !slices.Contains(p.HardwareTypes, n.Driver) {
		e := NoConductor(op, n)
		e.Text += " Enabled hardware types: " + strings.Join(p.HardwareTypes, ", ") + "."
		return e
	}
	for _, kind := range kinds {
		if name, on := n.Interfaces[kind], p.Enabled[kind]; name != "" && len(on) > 0 && !slices.Contains(on, name) {
			return refuse(op, n, Invalid, "%s", p.notFound(kind, name))
		}
	}
	return nil
}

// Off returns why an interface of a node is disabled; "" = it is enabled.
func (p *Policy) Off(n *Node, kind string) string {
	if err := p.Refuses("", n, kind); err != nil {
		return err.Error()
	}
	return ""
}

func (p *Policy) notFound(kind, name string) string {
	return fmt.Sprintf("Could not find the following interface in the 'ironic.hardware.interfaces.%s' entrypoint: %s. Valid interfaces are %s. The setting enabled_%s_interfaces lists them.",
		kind, name, prose.And(p.Enabled[kind]), kind)
}

// NoConductor returns the error for a node that no conductor serves.
func NoConductor(op string, n *Node) *Error {
	return refuse(op, n, NoHost, "No valid host was found. Reason: No conductor service registered which supports driver %s for conductor group %q.", n.Driver, n.ConductorGroup)
}

// works is a request that uses interfaces of a node, which must be enabled. Records stay editable: a node whose hardware type is
// disabled can be changed, set to maintenance, given another driver and deleted.
type works interface {
	through(n *Node) []string
}

func (SetPower) through(*Node) []string      { return operations[VerbPower].through }
func (SetBootDevice) through(*Node) []string { return operations[VerbBoot].through }
func (SetBootMode) through(*Node) []string   { return operations[VerbBoot].through }
func (SetSecureBoot) through(*Node) []string { return operations[VerbBoot].through }
func (Identify) through(*Node) []string      { return operations[VerbIdentify].through }
func (ClearEvents) through(*Node) []string   { return operations[VerbClearLog].through }
func (InjectNMI) through(*Node) []string     { return operations[VerbNMI].through }
func (m CallVendor) through(*Node) []string  { return operations[m.Method].through }
func (SetConsole) through(*Node) []string    { return operations[VerbConsole].through }
func (SetRaidConfig) through(*Node) []string { return []string{"raid"} }

func (m SetProvision) through(n *Node) []string {
	return operations[opens(n.ProvisionState, verbs[m.Verb].Event)].through
}

// opens is the verb of the operation that an event of the FSM begins, "" = none.
func opens(from State, event string) string {
	switch {
	case event == "manage" && from == Enroll:
		return VerbVerify
	case event == "manage":
		return ""
	case event == "delete":
		return VerbTearDown
	case event == "provide":
		return VerbClean
	default:
		return event // of the same name
	}
}

// forsaken ends an operation whose owner is gone and that no conductor may resume.
func (s *step) forsaken(why error) (Decision, error) {
	i := s.n.Intent
	return s.endedBy("takeover", fmt.Sprintf("operation %q (phase %q) of conductor %s is not continued, and its progress is unknown: %s", i.Verb, i.Phase, i.Owner.Name, why))
}
