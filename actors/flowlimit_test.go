// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

func TestAProjectRunsNoMoreFlowsThanItsShare(t *testing.T) { // A5
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) { c.Policy.MaxPerProject = 1 })
		clean := func(owner, lessee string) error {
			id := w.create(func(n *node.Node) { n.PlacedOwner, n.Lessee = owner, lessee })
			w.provision(id, node.SetProvision{Verb: "manage"}, node.Manageable)
			_, err := w.do(id, node.SetProvision{Verb: "clean", CleanSteps: waitStep(0)})
			return err
		}
		require.NoError(t, clean("blue", ""))
		require.ErrorContains(t, clean("blue", "red"), "max_concurrent_per_project is 1")
		require.NoError(t, clean("", "red"))
		require.NoError(t, clean("", ""))
		require.NoError(t, clean("", ""))
	})
}
