// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/rootdevice"
	"ferrite/node"
)

func TestAMachineThatMayBeInUseKeepsItsVolumes(t *testing.T) { // D4, L6
	assert.False(t, KeepsVolumes(&node.Node{ProvisionState: node.Available}))
	assert.True(t, KeepsVolumes(&node.Node{ProvisionState: node.Available, Suspect: true}))
}

func TestARefusalBlamesNoHintsThatNobodyHasSet(t *testing.T) {
	n := &node.Node{Properties: map[string]any{rootdevice.SkipKey: []any{map[string]any{"name": "/dev/sda"}}}}
	root := map[string]any{"name": "/dev/sda", "serial": "S4EV", "size": 1e12}
	written := node.WrittenDisk{Identity: root, Hints: map[string]any{"serial": "S4EV"}}
	n.DriverInternalInfo = map[string]any{node.DeployedKey: written.AddTo(nil, n)}
	_, err := Bind(node.StepSpec{Interface: "deploy", Step: "write_image"}, n, Listing{Present: []any{root}})
	assert.ErrorContains(t, err, "the last image was written to /dev/sda")
}
