// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestADisabledPortIsNamedOnceAndUntilTheMachineBoots(t *testing.T) {
	const command = "baremetal port set p1 --pxe-enabled"
	asks := func(port string) node.Msg { return node.BootProgress{DisabledPort: &node.DisabledPort{UUID: port}} }
	deploying := func() *installing {
		s := newInstalling(t)
		s.must(node.SetProvision{Verb: node.TargetActive})
		return s
	}

	for name, c := range map[string]struct {
		s     *installing
		boots node.Msg
	}{
		"another card asks":          {deploying(), node.BootProgress{Stage: node.BootScript}},
		"the report of that is lost": {deploying(), node.Lookup{Token: "token"}},
		"an installer":               {newInstalling(t).reach(), node.InstallerSign{Secret: "s", Stage: node.InstallAsked}},
	} {
		s := c.s
		deadline := s.n.Paused.Till
		s.must(asks("p1"))
		assert.Contains(t, s.n.LastError, command, name)
		assert.Contains(t, (&step{n: s.n, env: s.env}).lastSign(s.n.Paused), command, name)
		assert.Contains(t, s.n.LastError, "maintenance unset "+s.n.UUID, name)
		assert.Equal(t, deadline, s.n.Paused.Till, name)
		assert.False(t, s.env.Policy.SyncClearsError(s.n), name)

		again, err := s.send(asks("p2"))
		require.NoError(t, err)
		assert.Nil(t, again.Node, name)

		s.must(c.boots)
		s.must(asks("p1"))
		assert.Empty(t, s.n.LastError, name)
	}
}
