// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestARebootOfSeveralSparesAMachineThatItFindsOffInMaintenance(t *testing.T) {
	for name, c := range map[string]struct{ batch, maintenance, foundOff, starts bool }{
		"switched off by hand for a repair": {batch: true, maintenance: true, foundOff: true},
		"running in maintenance":            {batch: true, maintenance: true, starts: true},
		"off without maintenance":           {batch: true, foundOff: true, starts: true},
		"named alone":                       {maintenance: true, foundOff: true, starts: true},
	} {
		s := newStory()
		s.n = s.fresh("ipmi")
		s.n.PowerState = node.PowerOn
		s.step(node.SetMaintenance{On: c.maintenance}, false)
		s.env.Meta.Batch = c.batch
		s.step(node.SetPower{Target: node.Rebooting}, false)
		s.step(node.Done{Op: s.n.Intent.ID, Count: s.n.Intent.Count, State: node.PowerOff, Already: c.foundOff}, false)

		assert.Equal(t, c.starts, s.n.Intent != nil, name)
		if !c.starts {
			assert.Equal(t, node.PowerOff, s.n.PowerState)
			assert.Equal(t, node.LeftOffText, s.n.LastError)
		}
	}
}
