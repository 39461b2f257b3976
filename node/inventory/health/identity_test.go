// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestBothNodesShowAStrayAgent(t *testing.T) { // D1
	stray := &node.StrayAgent{Holder: "prod", Since: time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)}
	free := &node.Node{UUID: "free", Machine: &node.KnownMachine{Stray: stray}}
	prod := &node.Node{UUID: "prod", ProvisionState: node.Active}
	ofProd := func() Fault { return CheckMachine(prod, []*node.Node{free}).Fault }

	assert.Contains(t, CheckMachine(free, nil).Fault.Text, "Check the node's ports")
	assert.Contains(t, ofProd().Text, "the ramdisk of node free")
	assert.Equal(t, node.HealthCritical, ofProd().Severity)

	prod.PlacedOwner, free.PlacedOwner = "red", "blue"
	assert.Contains(t, ofProd().Text, "the ramdisk of another node") // A2
	assert.Equal(t, node.HealthWarning, ofProd().Severity)           // A6

	prod.DriverInternalInfo = map[string]any{node.SwitchedAtKey: "2026-01-01T12:05:00.000000"}
	assert.Zero(t, ofProd(), "it was restarted")
}
