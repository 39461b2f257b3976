// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/text/prose"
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
			return Refuse(op, n, Invalid, "%s", p.NotFoundText(kind, name))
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

// NotFoundText is Ironic's text for an interface that is not enabled.
func (p *Policy) NotFoundText(kind, name string) string {
	return fmt.Sprintf("Could not find the following interface in the 'ironic.hardware.interfaces.%s' entrypoint: %s. Valid interfaces are %s. The setting enabled_%s_interfaces lists them.",
		kind, name, prose.And(p.Enabled[kind]), kind)
}

// NoConductor returns the error for a node that no conductor serves.
func NoConductor(op string, n *Node) *Error {
	return Refuse(op, n, NoHost, "No valid host was found. Reason: No conductor service registered which supports driver %s for conductor group %q.", n.Driver, n.ConductorGroup)
}
