// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node/gate"
)

func TestHarmOf(t *testing.T) {
	undeploy, off := SetProvision{Verb: "undeploy"}, SetPower{Target: PowerOff}
	marked := InUsePrefix + "it was on"
	for name, c := range map[string]struct {
		n    Node
		m    Msg
		want gate.Harm
	}{
		"undeploy":                      {Node{ProvisionState: Active, PowerState: PowerOff}, undeploy, gate.TearsDown},
		"rebuild":                       {Node{ProvisionState: Active}, SetProvision{Verb: "rebuild"}, gate.TearsDown},
		"undeploy in rescue":            {Node{ProvisionState: Rescue}, undeploy, gate.TearsDown},
		"undeploy after a failed one":   {Node{ProvisionState: ErrorState}, undeploy, gate.TearsDown},
		"undeploy a failed deployment":  {Node{ProvisionState: DeployFailed}, undeploy, gate.Harmless},
		"undeploy a failed rebuild":     {Node{ProvisionState: DeployFailed, Reinstalls: true}, undeploy, gate.TearsDown},
		"deploy after a failed rebuild": {Node{ProvisionState: DeployFailed, Reinstalls: true}, SetProvision{Verb: "active"}, gate.TearsDown},
		"undeploy a protected node":     {Node{ProvisionState: Active, Protected: true}, undeploy, gate.Harmless},
		"deploy an active node":         {Node{ProvisionState: Active}, SetProvision{Verb: "active"}, gate.Harmless},
		"rescue":                        {Node{ProvisionState: Active, Protected: true}, SetProvision{Verb: "rescue"}, gate.Stops},
		"abort a service":               {Node{ProvisionState: ServiceWait}, SetProvision{Verb: "abort"}, gate.Harmless},
		"delete in maintenance":         {Node{ProvisionState: Active, Maintenance: true}, DeleteNode{}, gate.TearsDown},
		"delete without maintenance":    {Node{ProvisionState: Active}, DeleteNode{}, gate.Harmless},
		"delete a free node":            {Node{ProvisionState: Manageable}, DeleteNode{}, gate.Harmless},
		"delete one enrolled in use":    {Node{ProvisionState: Manageable, Retired: true, RetiredReason: marked}, DeleteNode{}, gate.TearsDown},
		"undeploy one enrolled in use":  {Node{ProvisionState: Manageable, Retired: true, RetiredReason: marked}, undeploy, gate.Harmless},
		"power off, state unknown":      {Node{ProvisionState: Active}, off, gate.Stops},
		"power off, already off":        {Node{ProvisionState: Active, PowerState: PowerOff}, off, gate.Harmless},
		"power on":                      {Node{ProvisionState: Active}, SetPower{Target: PowerOn}, gate.Harmless},
	} {
		assert.Equal(t, c.want, c.n.HarmOf(c.m, nil), name)
	}
}
