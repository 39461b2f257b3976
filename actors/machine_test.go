// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// keysUnseen is a replica that has not applied any other writer's unique keys yet.
type keysUnseen struct{ persistence.Store }

func (keysUnseen) Holder(string) (persistence.Key, bool) { return persistence.Key{}, false }

func machineWith(macs ...int) inventory.CreateMachine {
	m := inventory.CreateMachine{Node: &node.Node{UUID: uuid.NewString(), Driver: "ipmi"}}
	for _, i := range macs {
		m.Ports = append(m.Ports, &inventory.Port{UUID: uuid.NewString(), Address: numberedMAC(i)})
	}
	return m
}

func TestAMachineThatLosesTheRaceForAnAddressLeavesNothing(t *testing.T) { // F6
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) { c.Store = keysUnseen{c.Store} })
		winner := machineWith(1, 2)
		w.must(winner.Node.UUID, winner)
		assert.Equal(t, []string{
			"node.create.start", "node.create.end", "port.create.start", "port.create.end", "port.create.start", "port.create.end",
		}, w.events(winner.Node.UUID))

		loser := machineWith(3, 2)
		_, err := w.do(loser.Node.UUID, loser)
		require.ErrorContains(t, err, "A port with MAC address "+numberedMAC(2)+" already exists.")
		assert.Equal(t, 1, w.store.Len(persistence.KindNode))
		assert.Equal(t, 2, w.store.Len(persistence.KindPort))
	})
}
