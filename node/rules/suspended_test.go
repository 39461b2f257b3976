// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/rules"
)

func TestANodeSaysThatItsReadingsAreSuspended(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	env := node.Env{Now: now, Self: node.Owner{Name: "c1", Incarnation: 1}, Policy: config.Defaults(rules.RealPolicy())}
	refusal := &node.Refusal{At: now, Times: 1, Until: now.Add(5 * time.Minute)}
	const said = "suspended until 2026-01-01T00:05:00Z"
	for _, m := range []node.Msg{node.SyncSample{Failed: true, Refused: refusal}, node.LoginRefused{Refused: refusal}} {
		n := &node.Node{UUID: "n1", Driver: "ipmi", ProvisionState: node.Active, PowerState: node.PowerOn, Owner: env.Self}
		d, err := rules.Step(env, n, m)
		require.NoError(t, err)
		require.Contains(t, d.Node.LastError, said)

		d, err = rules.Step(env, d.Node, node.SyncSample{State: node.PowerOn})
		require.NoError(t, err)
		require.Empty(t, d.Node.LastError, "after a good reading")

		n.LastError = "the deployment has failed"
		d, err = rules.Step(env, n, m)
		require.NoError(t, err)
		require.Equal(t, n.LastError, d.Node.LastError)
		require.Len(t, d.History, 1)
		require.Contains(t, d.History[0].Event, said)
	}
}

func TestTheSuspensionLeavesLastErrorWhereTheSyncClearsNothing(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	env := node.Env{Now: now, Self: node.Owner{Name: "c1", Incarnation: 1}, Policy: config.Defaults(rules.RealPolicy())}
	env.Policy.History = false
	for _, added := range []string{"", "The console is down."} {
		n := &node.Node{UUID: "n1", Driver: "ipmi", ProvisionState: node.Active, PowerState: node.PowerOn, Owner: env.Self}
		for i := range 2 {
			d, err := rules.Step(env, n, node.LoginRefused{Refused: &node.Refusal{At: now.Add(time.Duration(i)), Times: 1 + i, Until: now.Add(time.Hour)}})
			require.NoError(t, err)
			if n = d.Node; i == 0 {
				n.LastError += " " + added
			}
		}
		require.Contains(t, n.LastError, "suspended")
		d, err := rules.Step(env, n, node.SyncSample{State: node.PowerOn})
		require.NoError(t, err)
		require.Equal(t, added, d.Node.LastError)
	}
}
