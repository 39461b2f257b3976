// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/redfish"
)

// The manual refers to the help for these lists.
func TestHelpExplainsEveryFaultAndKey(t *testing.T) {
	help := New().Long
	explains(t, help, sim.Faults(), sim.Fault.Does)
	explains(t, help, sim.SOLFaults(), sim.SOLFault.Does)
	explains(t, help, sim.PasswordFaults(), sim.PasswordFault.Does)
	explains(t, help, agents.Faults(), agents.Fault.Does)
	explains(t, help, redfish.Faults(), redfish.Fault.Does)
	assert.Contains(t, help, sim.ControlHelp)
	assert.Contains(t, help, agents.LedgerHelp)
}

func explains[F ~string](t *testing.T, help string, faults []F, does func(F) string) {
	t.Helper()
	for _, f := range faults {
		assert.NotEmpty(t, does(f), f)
		assert.Regexp(t, "\n  "+string(f)+" +"+regexp.QuoteMeta(does(f))+"\n", help)
	}
}
