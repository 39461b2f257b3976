// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package obstacle

import (
	"ferrite/node"
	"ferrite/node/gate"
)

// Request names a request as the body of a job does.
type Request struct {
	Verb   string `json:"verb"`
	Target string `json:"target,omitempty"`
}

// work is a request with what it would do to one node.
type work struct {
	Request
	acts gate.Acts
}

// FirmwareActs are those that every update of firmware has, whatever its component is.
const FirmwareActs = gate.Provisions | gate.Flashes

// The targets that a list of obstacles is checked against.
var (
	powerTargets     = []node.PowerState{"power on", "power off", "rebooting", "soft power off", "soft rebooting"}
	provisionTargets = []string{"manage", "inspect", "provide", "adopt", "clean", "active", "rebuild", "service", "rescue", "unrescue", "unhold", "abort", "deleted"}
)

// usualWork returns the requests of operators. Those provision requests that the node's state rules out are missing.
func (v *Viewer) usualWork(n *node.Node) (all []work) {
	for _, target := range powerTargets {
		all = append(all, work{Request{"power", string(target)}, node.DeclaredActs(node.SetPower{Target: target})})
	}
	for _, target := range provisionTargets {
		m := node.SetProvision{Verb: target}
		if n.StateRefuses(m) == "" {
			all = append(all, work{Request{"provision", target}, v.provisionActs(n, m)})
		}
	}
	return append(all, work{Request{Verb: "firmware"}, FirmwareActs}, work{Request{Verb: "delete"}, node.DeclaredActs(node.DeleteNode{})})
}

// provisionActs returns what a request does whatever its arguments are. A request that may pass must not be shown as stopped.
func (v *Viewer) provisionActs(n *node.Node, m node.SetProvision) gate.Acts {
	if takesSteps := m.Verb == "clean" || m.Verb == "service"; takesSteps {
		return n.RequestActs(m, nil)
	}
	plan := v.Hardware.Plan(n, m)
	return n.RequestActs(m, &plan)
}

func stoppedBy(p node.Protection, requests []work) (stopped []Request) {
	for _, w := range requests {
		if p.Kind.Stops(p.Via, gate.Operator, w.acts) {
			stopped = append(stopped, w.Request)
		}
	}
	return stopped
}
