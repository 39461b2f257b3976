// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/agent"
	"ferrite/node"
	"ferrite/node/inventory"
)

func TestASightingServesOnlyItsFlowAnswerAndCommand(t *testing.T) { // D2, D3
	reads := 0
	r := newRunner(Config{Inventory: func(string) *inventory.Hardware {
		reads++
		return nil
	}})
	sight := func(flow, answer string) {
		n := &node.Node{UUID: "n", ProvisionState: node.Deploying, Intent: &node.Intent{ID: flow}}
		said := agent.Command{ID: answer, Status: agent.Succeeded, Result: fmt.Appendf(nil, `{"disks": [%q]}`, answer)}
		require.Equal(t, []any{answer}, r.sight(n, said).present.disks())
	}

	sight("deployment", "first")
	sight("deployment", "first")
	require.Equal(t, 1, reads)
	sight("deployment", "second")
	require.Equal(t, 2, reads)
	sight("rebuild", "second")
	require.Equal(t, 3, reads)

	r.sightings.usedBy("n", "ours")
	require.Nil(t, r.sightings.take("n", "that of another conductor"))
	sight("rebuild", "third")
	r.sightings.usedBy("n", "ours")
	require.Equal(t, []any{"third"}, r.sightings.take("n", "ours").disks())
	require.Zero(t, r.sightings.bytes)
}

func TestSightingsAreBoundedAndExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s sightings
		large := sighting{present: listing{"disks": []any{strings.Repeat("x", sightingsBytes/64)}}}
		kept := func(node string) bool {
			_, found := s.find(node, sightingSource{})
			return found
		}
		s.keep("grows", sighting{})
		for i := range 64 {
			s.keep(fmt.Sprint(i), large)
		}
		require.True(t, kept("62"))
		require.False(t, kept("63"))
		s.keep("grows", large)
		require.False(t, kept("grows"), "an outdated one must not stay")

		time.Sleep(sightingLife + time.Second)
		require.False(t, kept("62"))
		s.keep("63", large)
		require.True(t, kept("63"))
	})
}
