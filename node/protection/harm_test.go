// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/gate"
)

func TestHarmOf(t *testing.T) {
	undeploy, off := node.SetProvision{Verb: "undeploy"}, node.SetPower{Target: node.PowerOff}
	marked := node.InUsePrefix + "it was on"
	for name, c := range map[string]struct {
		n    node.Node
		m    node.Msg
		want gate.Harm
	}{
		"undeploy":                      {node.Node{ProvisionState: node.Active, PowerState: node.PowerOff}, undeploy, gate.TearsDown},
		"rebuild":                       {node.Node{ProvisionState: node.Active}, node.SetProvision{Verb: "rebuild"}, gate.TearsDown},
		"undeploy in rescue":            {node.Node{ProvisionState: node.Rescue}, undeploy, gate.TearsDown},
		"undeploy after a failed one":   {node.Node{ProvisionState: node.ErrorState}, undeploy, gate.TearsDown},
		"undeploy a failed deployment":  {node.Node{ProvisionState: node.DeployFailed}, undeploy, gate.Harmless},
		"undeploy a failed rebuild":     {node.Node{ProvisionState: node.DeployFailed, Reinstalls: true}, undeploy, gate.TearsDown},
		"deploy after a failed rebuild": {node.Node{ProvisionState: node.DeployFailed, Reinstalls: true}, node.SetProvision{Verb: "active"}, gate.TearsDown},
		"undeploy a protected node":     {node.Node{ProvisionState: node.Active, Protected: true}, undeploy, gate.Harmless},
		"deploy an active node":         {node.Node{ProvisionState: node.Active}, node.SetProvision{Verb: "active"}, gate.Harmless},
		"rescue":                        {node.Node{ProvisionState: node.Active, Protected: true}, node.SetProvision{Verb: "rescue"}, gate.Stops},
		"abort a service":               {node.Node{ProvisionState: node.ServiceWait}, node.SetProvision{Verb: "abort"}, gate.Harmless},
		"delete in maintenance":         {node.Node{ProvisionState: node.Active, Maintenance: true}, node.DeleteNode{}, gate.TearsDown},
		"delete without maintenance":    {node.Node{ProvisionState: node.Active}, node.DeleteNode{}, gate.Harmless},
		"delete a free node":            {node.Node{ProvisionState: node.Manageable}, node.DeleteNode{}, gate.Harmless},
		"delete one enrolled in use":    {node.Node{ProvisionState: node.Manageable, Retired: true, RetiredReason: marked}, node.DeleteNode{}, gate.TearsDown},
		"undeploy one enrolled in use":  {node.Node{ProvisionState: node.Manageable, Retired: true, RetiredReason: marked}, undeploy, gate.Harmless},
		"power off, state unknown":      {node.Node{ProvisionState: node.Active}, off, gate.Stops},
		"power off, already off":        {node.Node{ProvisionState: node.Active, PowerState: node.PowerOff}, off, gate.Harmless},
		"power on":                      {node.Node{ProvisionState: node.Active}, node.SetPower{Target: node.PowerOn}, gate.Harmless},
	} {
		assert.Equal(t, c.want, HarmOf(&c.n, c.m, nil), name)
	}
}
