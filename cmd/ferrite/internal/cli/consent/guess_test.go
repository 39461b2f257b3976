// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
	"ferrite/node"
)

func TestAGuessAssumesTheWorstOfEachVerb(t *testing.T) {
	const stops, destroys = "power", "instance"
	want := map[string]string{
		"manage": "", "adopt": "", "abort": "", "unhold": "",
		"inspect": stops, "rescue": stops, "unrescue": stops,
		"provide": destroys, "clean": destroys, "service": destroys, "active": destroys, "deploy": destroys,
		"rebuild": destroys, "deleted": destroys, "undeploy": destroys,
	}
	inUse := machine{inUse: true, running: true, hasDisks: true}
	for _, verb := range node.Verbs() {
		heaviest := ""
		if worst := (Order{Verb: "provision", Target: verb}).worstCase(); worst != harmless {
			heaviest = factsOf(inUse.loss(worst)).Losses()[0]
		}
		assert.Equal(t, want[verb], heaviest, verb)
	}
	assert.False(t, Order{Verb: "power", Target: string(node.PowerOn)}.MayHarm())
	assert.True(t, Order{Verb: "power", Target: string(node.SoftRebooting)}.MayHarm())
}

func TestAGuessTakesAFailedDeploymentForARebuild(t *testing.T) {
	assert.True(t, machineOf(&client.Node{ProvisionState: node.DeployFailed}).inUse)
	assert.False(t, machineOf(&client.Node{ProvisionState: node.CleanFailed}).inUse)
}
