// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCheckReturnsAllObstaclesInOrder(t *testing.T) {
	protections := []Protection[string]{{Maintenance, Own, "a"}, {InUse, Own, "a"}, {Doubt, Own, "a"}, {Protected, Own, "a"}, {Guarded, Child, "b"}}
	pass, obstacles := Check("n", Provisions|EndsInstance|TakesDown, Operator, protections)
	assert.False(t, pass.Covers("n", Provisions))
	assert.Equal(t, []Protection[string]{{Guarded, Child, "b"}, {Protected, Own, "a"}, {Doubt, Own, "a"}, {Maintenance, Own, "a"}}, obstacles)

	pass, obstacles = Check("n", Reads, Operator, protections)
	assert.True(t, pass.Covers("n", Reads))
	assert.Empty(t, obstacles)
}

func TestEachProtectionIsDescribedAndStopsSomething(t *testing.T) {
	for _, row := range table {
		for _, kind := range row.Kinds {
			assert.Contains(t, kind.About().Kinds, kind)
		}
	}
	for kind := range ranks {
		assert.NotEmpty(t, kind.About().Ends, "%s has no way to end", kind)
		assert.True(t, slices.ContainsFunc(table, func(row Row) bool { return slices.Contains(row.Kinds, kind) }), "%s has no row", kind)
	}
	assert.Len(t, All.Each(), len(phrases))
	assert.Equal(t, All, Acts(0).Declared())
}

// A reboot that was refused between its two commands would leave the machine off (S9). Only an emergency stop wants that (P15).
func TestOnlyAStopKeepsARebootFromItsPowerOn(t *testing.T) {
	for kind := range ranks {
		for via := Own; via <= Parent; via <<= 1 {
			keptOff := kind == KeptOff && via != Child && via != Neighbour
			assert.Equal(t, keptOff, kind.Stops(via, Finishing, Starts), "%s via %d", kind, via)
		}
	}
}

// Two nodes of one machine must never lock each other in.
func TestNoOtherNodeKeepsANodeFromBeingDeleted(t *testing.T) {
	for kind := range ranks {
		assert.False(t, kind.Stops(Child|Second|Peer|Neighbour|Parent, Operator, Forgets), kind)
	}
}

func TestAWrongMachineDoesNotStopTheUndoingOfAVIFChange(t *testing.T) { // I3, H6
	assert.False(t, WrongMachine.Stops(Own, Accepted, Binds))
	assert.True(t, WrongMachine.Stops(Own, Accepted, Starts))
	assert.True(t, WrongMachine.Stops(Own, Operator, Binds))
}
