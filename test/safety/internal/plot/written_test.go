// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/standin"
)

// This story is too rare among the drawn ones to raise a total.
func TestANewNodeAtAMachineInUseBreaksNothing(t *testing.T) { // H2, I5
	kindsByName[t.Name()] = kind{do: func(u *user) {
		u.Machine.SwitchOn() // or the other node would take it for a new board
		u.Machine.ExchangeAddresses(u.otherMachine())
		u.provision("provide")
		u.play.wait(atRest, time.Minute)
	}}
	t.Cleanup(func() { delete(kindsByName, t.Name()) })

	spec := standin.Spec{Driver: "ipmi", Deploy: "direct"}
	nodes := []Setup{{Spec: spec, State: node.Manageable, Unseen: true}, {Spec: spec, State: node.Active}}
	rack := Rack{Shape: Apart, Nodes: nodes, GUIDs: model.Unique, Serials: model.Unique}
	r := Story{Rack: rack, Moves: []Move{{Kind: t.Name()}}}.Play()

	require.NoError(t, r.Failure)
	assert.False(t, r.Mistaken, "the story takes another machine for a node's own")
	assert.Empty(t, r.Exceptions, "not even misled harm may happen")
}

func TestAStopDuringTheRebootOfAWaitingFlowBreaksNothing(t *testing.T) { // N1, P15
	kindsByName[t.Name()] = kind{do: func(u *user) {
		u.provision("active")
		u.await(func() bool { return u.Paused != nil && u.Intent == nil })
		u.switchTo(node.Rebooting) // it first sets the boot device
		u.stop()
	}}
	t.Cleanup(func() { delete(kindsByName, t.Name()) })

	nodes := []Setup{{Spec: standin.Spec{Driver: "redfish", Deploy: "direct", Switched: true}, State: node.Available}}
	rack := Rack{Shape: Alone, Nodes: nodes, GUIDs: model.Unique, Serials: model.Unique}

	require.NoError(t, Story{Rack: rack, Moves: []Move{{Kind: t.Name()}}}.Play().Failure)
}
