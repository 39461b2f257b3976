// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"strings"

	"ferrite/node"
	"ferrite/policy"
)

// warnOfSharedBMC adds the warning of S15 to the power interface. It holds the BMC's address, which a lessee may not read.
func (r *request) warnOfSharedBMC(n *node.Node, found map[string]node.Validity) {
	if r.s.cfg.SharedBMC == nil || !policy.Must("node:get:driver_info").Allows(r.who, targetOf(n)) {
		return
	}
	if warning := r.s.cfg.SharedBMC(n, r.sees); warning != "" {
		v := found["power"]
		v.Reason = strings.TrimSpace(v.Reason + " Warning: " + warning)
		found["power"] = v
	}
}
