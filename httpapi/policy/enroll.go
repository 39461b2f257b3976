// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

// ReserveEnrollment leaves the creation and deletion of nodes to the system scope.
func (o Overrides) ReserveEnrollment() {
	for _, base := range []*Rule{Must("node:create"), Must("node:delete")} {
		rule := *base
		rule.Owner, rule.Service = None, min(rule.Service, SystemService)
		o[base] = &rule
	}
}
