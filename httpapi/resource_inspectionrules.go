// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// inspectionRules have no names.
var inspectionRules = &resource[inventory.InspectionRule]{
	path: "inspection_rules", param: "{rule}", rulePrefix: "inspection_rule", ident: "inspection_rule_uuid", since: 96, old: notAllowed,
	table: wire.InspectionRules, rules: inventory.InspectionRuleRules,
	args: []string{"phase"},
	keep: func(r *request, l *listing[inventory.InspectionRule]) error {
		if phase, ok := r.arg("phase"); ok {
			l.keep = append(l.keep, func(x *inventory.InspectionRule) bool { return x.Phase == phase })
		}
		return nil
	},
}
