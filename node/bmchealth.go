// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
)

// HealthSample is a health that the BMC reports and the record does not have.
type HealthSample struct {
	Rev    Rev    // of the record that it was compared with
	Health string // "OK", "Warning", "Critical", or "" for none
}

// MsgName names the message.
func (HealthSample) MsgName() string { return "HealthSample" }

// apply records the health. A sample for an older record is dropped, and the next reading brings another (P3).
func (m HealthSample) apply(s *step) (Decision, error) {
	was := s.n.Health
	if m.Rev != s.old.Rev || m.Health == was || s.n.Intent != nil {
		return Decision{}, nil
	}
	if s.n.Health = m.Health; was != "" || m.Health != "OK" {
		s.history("monitoring", fmt.Sprintf("Hardware health changed from %s to %s", cmp.Or(was, "unknown"), cmp.Or(m.Health, "unknown")), m.Health == "Critical")
	}
	return s.commit()
}
