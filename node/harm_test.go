// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestHarmOf(t *testing.T) {
	undeploy, off := SetProvision{Verb: "undeploy"}, SetPower{Target: PowerOff}
	marked := InUsePrefix + "it was on"
	for name, c := range map[string]struct {
		n    Node
		m    Msg
		want Harm
	}{
		"undeploy":                     {Node{ProvisionState: Active, PowerState: PowerOff}, undeploy, TearsDown},
		"rebuild":                      {Node{ProvisionState: Active}, SetProvision{Verb: "rebuild"}, TearsDown},
		"undeploy in rescue":           {Node{ProvisionState: Rescue}, undeploy, TearsDown},
		"undeploy after a failed one":  {Node{ProvisionState: ErrorState}, undeploy, TearsDown},
		"undeploy a failed deployment": {Node{ProvisionState: DeployFailed}, undeploy, Harmless},
		"undeploy a protected node":    {Node{ProvisionState: Active, Protected: true}, undeploy, Harmless},
		"deploy an active node":        {Node{ProvisionState: Active}, SetProvision{Verb: "active"}, Harmless},
		"rescue":                       {Node{ProvisionState: Active, Protected: true}, SetProvision{Verb: "rescue"}, Stops},
		"abort a service":              {Node{ProvisionState: ServiceWait}, SetProvision{Verb: "abort"}, Harmless},
		"delete in maintenance":        {Node{ProvisionState: Active, Maintenance: true}, DeleteNode{}, TearsDown},
		"delete without maintenance":   {Node{ProvisionState: Active}, DeleteNode{}, Harmless},
		"delete a free node":           {Node{ProvisionState: Manageable}, DeleteNode{}, Harmless},
		"delete one enrolled in use":   {Node{ProvisionState: Manageable, Retired: true, RetiredReason: marked}, DeleteNode{}, TearsDown},
		"undeploy one enrolled in use": {Node{ProvisionState: Manageable, Retired: true, RetiredReason: marked}, undeploy, Harmless},
		"power off, state unknown":     {Node{ProvisionState: Active}, off, Stops},
		"power off, already off":       {Node{ProvisionState: Active, PowerState: PowerOff}, off, Harmless},
		"power on":                     {Node{ProvisionState: Active}, SetPower{Target: PowerOn}, Harmless},
	} {
		assert.Equal(t, c.want, c.n.HarmOf(c.m), name)
	}
}
