// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"
	"strings"

	"ferrite/internal/errcode"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// instanceKinds are the kinds of interface that have set up an instance, and must take it down again.
var instanceKinds = []string{"boot", "deploy", "network", "storage"}

// repairKinds are the kinds of interface that a machine in use may come to need, and that do nothing until they are asked.
var repairKinds = []string{"console", "firmware", "rescue"}

// patchInterfaces checks the driver and the interfaces after a PATCH, and fills in the defaults.
func (s *step) patchInterfaces(op string, m node.UpdateNode) error {
	a, b := s.old, s.n
	keepsConsole := m.SwitchesDriver && a.Interfaces["console"] == b.Interfaces["console"]
	if a.Driver != b.Driver && a.ConsoleEnabled && !keepsConsole {
		if s.env.Policy.Refuses(op, a) == nil {
			return node.Refuse(op, a, node.Conflict, "Node %s has its console enabled: wanted it disabled before the driver changes. "+
				`Run "ferrite console %s --disable" first.`, a.UUID, nodeWord(a))
		}
		b.ConsoleEnabled, b.ConsoleWanted = false, false // a disabled hardware type has no console, and could not disable it
	}

	kinds := []string{} // nil would mean all
	for _, f := range m.Changed {
		kind, ok := strings.CutSuffix(f, "_interface")
		if !ok || a.Interfaces[kind] == b.Interfaces[kind] {
			continue
		}
		if !mayChangeInterface(a, kind, m) {
			return node.Refuse(op, a, node.Conflict, "Cannot change interfaces of node %s while it is in state %q: wanted one of %s, or maintenance. "+
				`Run "ferrite node maintenance on %s", repeat the change, and run "ferrite node maintenance off %[4]s".`,
				a.UUID, a.ProvisionState, prose.OneOf(loose), nodeWord(a)).
				WithCode(errcode.WrongState)
		}
		kinds = append(kinds, kind)
	}

	if slices.Contains(m.Changed, "driver") {
		if m.ResetInterfaces {
			b.Interfaces = keep(b.Interfaces, m.Changed)
		}
		kinds = append(kinds, "driver")
	}
	if len(kinds) == 0 && !slices.Contains(m.Changed, "conductor_group") {
		return nil
	}
	if err := s.hardware(op, b, kinds); err != nil {
		return err
	}
	if a.Interfaces["storage"] != b.Interfaces["storage"] && s.env.Facts.Volumes.Used {
		return node.Refuse(op, a, node.Conflict, "Cannot change storage_interface of node %s while volumes may be attached: nothing would detach them. "+
			"Undeploy the node first, or delete its volume targets if it has no instance.", a.UUID)
	}
	return nil
}

// mayChangeInterface reports whether the state of a node lets a PATCH replace its interface of a kind.
func mayChangeInterface(n *node.Node, kind string, m node.UpdateNode) bool {
	switch {
	case slices.Contains(loose, n.ProvisionState), n.Maintenance:
		return true
	case kind == "deploy" && n.ProvisionalDeploy: // it has set up nothing that it would have to take down
		return true
	case m.SwitchesDriver && n.ProvisionState == node.Active:
		return !slices.Contains(instanceKinds, kind)
	default:
		return slices.Contains(repairKinds, kind) && node.Absent(n.Interfaces[kind])
	}
}

// keep drops all interfaces but those that the patch itself names, so that the others get the new driver's defaults.
func keep(in map[string]string, changed []string) map[string]string {
	out := map[string]string{}
	for _, f := range changed {
		if kind, ok := strings.CutSuffix(f, "_interface"); ok {
			out[kind] = in[kind]
		}
	}
	return out
}
