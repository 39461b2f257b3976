// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "strings"

func (s *step) startRescue(op string, m SetProvision) error {
	if s.n.Maintenance {
		return s.inMaintenance(op)
	}
	if err := s.runs(op, "rescue"); err != nil {
		return err
	}
	if m.Verb == "rescue" && strings.TrimSpace(m.RescuePassword) == "" {
		return refuse(op, s.n, Invalid, "A non-empty \"rescue_password\" is required when setting target provision state to rescue")
	}
	verb := map[string]string{"rescue": VerbRescue, "unrescue": VerbUnrescue}[m.Verb]
	return s.flow(m.Verb, Intent{Verb: verb})
}
