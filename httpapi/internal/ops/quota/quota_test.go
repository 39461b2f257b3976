// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package quota

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
)

const bound = 2048 * megabyte

type fixed persistence.Usage

func (u fixed) Usage(persistence.Account) persistence.Usage { return persistence.Usage(u) }

func TestTheRoomOfAnOwnerAndOfALessee(t *testing.T) { // A5
	amount := func(mb, nodes int) persistence.Amount { return persistence.Amount{Weight: mb * megabyte, Nodes: nodes} }
	for name, c := range map[string]struct {
		usage         fixed
		owner, lessee int // MB
	}{
		"no nodes":                  {fixed{Own: amount(4, 0)}, 60, 32},
		"nodes add room":            {fixed{Own: amount(0, 800)}, 164, 32},
		"up to the bound":           {fixed{Own: amount(1000, 50_000)}, 1048, 32},
		"a full lessee":             {fixed{Leased: amount(82, 800), ToLessee: amount(82, 800)}, 164, 0},
		"beside a full lessee":      {fixed{Leased: amount(82, 800), ToLessee: amount(0, 8)}, 164, 41},
		"a few of many nodes":       {fixed{Leased: amount(0, 50_000), ToLessee: amount(0, 8)}, 2048, 65},
		"leases are no way to hide": {fixed{Leased: amount(328, 800)}, 0, 0},
	} {
		for project, room := range map[string]int{"owner": c.owner, "lessee": c.lessee} {
			q := New(c.usage, bound)
			account := persistence.Account{Owner: "owner", Lessee: "lessee"}
			release, err := q.Reserve(project, account, room*megabyte)
			require.NoError(t, err, "%s: %s", name, project)

			_, err = q.Reserve(project, account, 1)
			require.ErrorContains(t, err, "project_storage_mb", "%s: %s has a request under way", name, project)

			release()
			assert.Empty(t, q.pending)
		}
	}
}

func TestZeroIsNoBound(t *testing.T) {
	_, err := New(fixed{}, 0).Reserve("red", persistence.Account{Owner: "red"}, bound)
	require.NoError(t, err)
}

func TestEveryVerbWithArgumentsNeedsRoom(t *testing.T) {
	for _, verb := range node.Verbs() {
		stores := node.ArgumentsOf(verb) != node.ArgumentsOf("manage") || verb == "inspect"
		assert.Equal(t, stores, CommandGrowth(node.SetProvision{Verb: verb}) > 0, verb)
	}
}
