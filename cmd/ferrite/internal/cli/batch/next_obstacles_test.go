// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
)

func TestEachObstacleGetsOneLine(t *testing.T) {
	stopped := func(name string) client.PlanGroup {
		g := client.PlanGroup{Nodes: name, Count: 1}
		g.Obstacles = []client.Obstacle{{Kind: "wrong_machine", Title: "wrong machine", Ends: "It ends.", Command: "ferrite node accept " + name}}
		return g
	}
	assert.Equal(t, []string{"next (wrong machine): It ends: ferrite node accept m1"}, obstacleLines([]client.PlanGroup{stopped("m1")}))
	assert.Equal(t, []string{"next (wrong machine): It ends. To see each node's own command: ferrite node show m1"},
		obstacleLines([]client.PlanGroup{stopped("m2"), stopped("m1"), stopped("m3")}))
}
