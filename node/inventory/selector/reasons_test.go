// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestOnlyTheSelectedReasonsEnd(t *testing.T) { // G3
	n := &node.Node{}
	n.AddHold(node.Hold{Kind: node.HoldBatch, Reason: "DIMM swap"})
	n.AddHold(node.Hold{Kind: node.HoldBatch, Reason: "switch work"})
	n.AddHold(node.Hold{Kind: node.HoldStep, Reason: "a switch has failed"}) // maintenance_reason does not show it

	for text, want := range map[string][]string{
		`maintenance_reason="switch work"`:                 {"DIMM swap", "a switch has failed"},
		`maintenance_reason=*switch*`:                      {"DIMM swap", "a switch has failed"},
		`maintenance_reason=DIMM*,switch*`:                 {"a switch has failed"},
		`maintenance_reason="DIMM swap; switch work"`:      {"a switch has failed"},
		`maintenance_reason="* switch work"`:               {"DIMM swap", "switch work", "a switch has failed"},
		`maintenance_reason=*sw* maintenance_reason=*work`: {"DIMM swap", "a switch has failed"},
		`maintenance_reason=gone`:                          {"DIMM swap", "switch work", "a switch has failed"},
		`maintenance_reason!=gone maintenance=true`:        nil,
	} {
		s, err := Parse(text)
		require.NoError(t, err)

		var kept []string
		for _, h := range n.HoldsAfter(node.SetMaintenance{Only: s.Reasons(n)}) {
			kept = append(kept, h.Reason)
		}
		assert.Equal(t, want, kept, text)
	}
}

func TestASelectionByFaultEndsOnlyThatFault(t *testing.T) { // G3
	failure := node.Hold{Kind: node.HoldPower, Reason: "silent", Fault: node.FaultPower}
	for _, person := range []node.Hold{{Kind: node.HoldBatch, Reason: "board swap"}, {Kind: node.HoldOperator, Reason: "silent"}} {
		n := &node.Node{}
		n.AddHold(failure)
		n.AddHold(person)
		after := func(terms string) []node.Hold {
			s, err := Parse(terms)
			require.NoError(t, err)
			return n.HoldsAfter(node.SetMaintenance{Only: s.Reasons(n)})
		}

		assert.Equal(t, []node.Hold{person}, after(`fault="power failure"`))
		assert.Empty(t, after(`fault!="clean failure"`))

		n.EndHolds(node.HoldPower)
		assert.Equal(t, []node.Hold{person}, after(`fault="power failure"`), "the fault has ended since the selection")
		assert.Empty(t, after(`fault=""`))
	}
}
