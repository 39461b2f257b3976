// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package obstacle

import (
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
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

var powerTargets = []node.PowerState{"power on", "power off", "rebooting", "soft power off", "soft rebooting"}

// provisionRequests has each request in its mildest form. One that may pass with other arguments must not be shown as stopped.
var provisionRequests = []node.SetProvision{
	{Verb: "manage"},
	{Verb: "inspect"},
	{Verb: "provide"},
	{Verb: "adopt"},
	{Verb: "clean", DisableRamdisk: true},
	{Verb: "active"},
	{Verb: "rebuild"},
	{Verb: "service", DisableRamdisk: true},
	{Verb: "rescue"},
	{Verb: "unrescue"},
	{Verb: "unhold"},
	{Verb: "abort"},
	{Verb: "deleted"},
}

// usualWork returns the requests of operators. Those provision requests that the node's state rules out are missing.
func (v *Viewer) usualWork(n *node.Node) (all []work) {
	for _, target := range powerTargets {
		all = append(all, work{Request{"power", string(target)}, node.DeclaredActs(node.SetPower{Target: target})})
	}
	for _, m := range provisionRequests {
		if n.StateRefuses(m) == "" {
			plan := v.Hardware.Plan(n, m)
			all = append(all, work{Request{"provision", m.Verb}, protection.RequestActs(n, m, &plan)})
		}
	}
	return append(all, work{Request{Verb: "firmware"}, FirmwareActs}, work{Request{Verb: "delete"}, node.DeclaredActs(node.DeleteNode{})})
}

func stoppedBy(p protection.Protection, requests []work) (stopped []Request) {
	for _, w := range requests {
		if p.Kind.Stops(p.Via, gate.Operator, w.acts) {
			stopped = append(stopped, w.Request)
		}
	}
	return stopped
}
