// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/policy"
)

// mayWrite returns the wire.View.MayWrite of a caller: whoever may not write a field does not see the logins and signatures in it (L3).
func (s *Server) mayWrite(who policy.Principal) func(x any, field string) bool {
	if who.Unrestricted() {
		return nil
	}
	return func(x any, field string) bool {
		if n, ok := x.(*node.Node); ok {
			if field == "maintenance_reason" {
				field = "maintenance"
			}
			return s.rules.Of(policy.ForNodeField(field)).Allows(who, targetOf(n))
		}
		t, _ := access(s.cfg.Reader, x)
		return s.rules.Of(policy.Must(updateRule(x))).Allows(who, t)
	}
}

// updateRule names the rule for a change of a resource other than a node.
func updateRule(x any) string {
	switch x := x.(type) {
	case *inventory.Port:
		return "port:update"
	case *inventory.Portgroup:
		return "portgroup:update"
	case *inventory.VolumeConnector, *inventory.VolumeTarget:
		return "volume:update"
	case *inventory.Allocation:
		return "allocation:update"
	case *inventory.Chassis:
		return "chassis:update"
	case *inventory.DeployTemplate:
		return "deploy_template:update"
	case *inventory.InspectionRule:
		return "inspection_rule:update"
	case *inventory.Runbook:
		if x.Public {
			return "runbook:update:public"
		}
		return "runbook:update"
	default:
		return "default"
	}
}
