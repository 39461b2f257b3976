// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drivercheck

import (
	"cmp"

	"ferrite/node"
	"ferrite/node/flowplan"
)

// Validate says of each interface of a node whether it could work. env has the facts for a deployment.
func (c *Checks) Validate(env node.Env, n *node.Node) map[string]node.Validity {
	verdicts, detected := map[string]node.Validity{}, c.Skills.Detected(n, &env.Policy)
	for _, kind := range node.InterfaceKinds {
		if kind != "vendor" {
			verdicts[kind] = c.verdict(detected, kind, &env.Facts)
		}
	}
	if why := env.Policy.Undetectable(detected); why != "" {
		verdicts["deploy"] = node.Validity{Reason: why}
	}
	flowplan.Judge(env, n, verdicts)
	if other := n.OtherMachine(); other != nil { // I7
		verdicts["deploy"] = node.Validity{Reason: other.Note}
	}
	return verdicts
}

// verdict judges an interface by itself, whatever flow uses it.
func (c *Checks) verdict(n *node.Node, kind string, x *node.Facts) node.Validity {
	unless := func(reason string) node.Validity { return node.Validity{OK: reason == "", Reason: reason} }
	switch off := c.Policy().Off(n, kind); {
	case off != "":
		return unless(off)
	case kind == "power" && x.PowerInvalid == "" && c.Policy().Types.Manual(n):
		return node.Validity{OK: true, Reason: node.ManualWarning}
	case kind == "power":
		return unless(x.PowerInvalid)
	case kind == "management":
		return unless(x.ManagementInvalid)
	}
	switch deploy, why := c.Skills.Of(n, "deploy"), cmp.Or(c.Info(n, kind), c.Parts(n, kind, "")); {
	case why != "":
		return unless(why)
	case kind == "deploy" && deploy.Pretends:
		return node.Validity{OK: true, Reason: node.SkippedDiskWorkWarning(n)}
	case kind == "boot" && (deploy.Pretends || deploy.Agent): // it boots nothing, or the conductors or the site serve what it boots
		return node.Validity{OK: true}
	case c.Skills.Serves(n, kind):
		return node.Validity{OK: true}
	case node.Absent(n.Interfaces[kind]):
		return unless("Driver " + n.Driver + " does not support " + kind + " (disabled or not implemented).")
	default:
		return unless(c.Missing(n, kind))
	}
}
