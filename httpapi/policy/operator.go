// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

// OperatorRule names the rule by which policy files say who the site's operators are.
const OperatorRule = "ferrite:operator"

// IsOperator reports whether p is trusted with values that can reach other projects' machines and networks (A6).
func (p Principal) IsOperator() bool {
	if !p.UnderFiles() || p.policy.defined[OperatorRule].source == "" {
		return p.System
	}
	return (&question{who: p}).passes(p.policy.defined[OperatorRule])
}
