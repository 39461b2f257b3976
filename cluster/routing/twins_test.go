// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// owned commits a managed node of a project, at the one BMC of these tests.
func owned(t *testing.T, s persistence.Store, uuid, project string, change func(*node.Node)) *node.Node {
	t.Helper()
	n := &node.Node{
		UUID: uuid, PlacedOwner: project, ProvisionState: node.Manageable, PowerState: node.PowerOn,
		Interfaces: map[string]string{"power": "ipmitool"}, DriverInfo: map[string]any{"ipmi_address": "192.0.2.1"},
	}
	change(n)
	key := persistence.Key{Kind: persistence.KindNode, ID: uuid}
	old, _ := s.Get(key)
	_, err := s.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: old.Rev}}, Put: []persistence.Put{{Key: key, Value: n}}})
	require.NoError(t, err)
	return n
}

func asItIs(*node.Node) {}

func TestOnlyANodeThatHasLoggedInSharesAMachine(t *testing.T) { // S15
	for name, c := range map[string]struct {
		change        func(*node.Node)
		counts, knows bool
	}{
		"managed":                {asItIs, true, true},
		"being cleaned":          {func(n *node.Node) { n.ProvisionState = node.CleanWait }, true, true},
		"in use, in maintenance": {func(n *node.Node) { n.ProvisionState, n.Maintenance = node.Active, true }, true, true},
		"idle, in maintenance":   {func(n *node.Node) { n.Maintenance = true }, false, true},
		"enrolled":               {func(n *node.Node) { n.ProvisionState = node.Enroll }, false, false},
		"verifying":              {func(n *node.Node) { n.ProvisionState = node.Verifying }, false, false},
		"moved there":            {func(n *node.Node) { n.Unproven = true }, false, false},
		"locked out":             {func(n *node.Node) { n.Refused, n.PowerState = &node.Refusal{}, node.PowerUnknown }, false, false},
	} {
		s := memory.New(memory.Options{})
		t.Cleanup(func() { _ = s.Close() })
		first, second := owned(t, s, "first", "blue", asItIs), owned(t, s, "second", "red", c.change)
		e := NewSharedBMCs(s, skills)
		warning := e.Warning(second, func(o *node.Node) bool { return o.PlacedOwner == "red" })
		assert.Equal(t, c.counts, e.Shared(first) != "", name)
		assert.Len(t, e.SameMachine(first), 1, name)
		assert.Equal(t, c.knows, warning != "", name)
		assert.NotContains(t, e.Shared(first), "second", name)
		assert.NotContains(t, e.Shared(second)+warning, "first", name)
		assert.Contains(t, e.Warning(first, func(*node.Node) bool { return true }), "node second", name)
	}
}

func TestANodeIsToldWhenItsTwinLogsIn(t *testing.T) { // S15
	s := memory.New(memory.Options{})
	t.Cleanup(func() { _ = s.Close() })
	first := owned(t, s, "first", "blue", asItIs)
	owned(t, s, "second", "blue", func(n *node.Node) { n.Unproven = true })
	e, told := NewSharedBMCs(s, skills), new(sync.Map)
	e.OnChange = func(uuid string) { told.Store(uuid, true) }
	var running sync.WaitGroup
	running.Go(func() { _ = e.Run(t.Context()) })
	t.Cleanup(running.Wait)
	owned(t, s, "second", "blue", asItIs)
	testwait.Until(t, "the first is told", func() bool { _, ok := told.Load("first"); return ok })
	assert.Contains(t, e.Shared(first), "node second")
}

func TestAStrangersHostNameDoesNotHoldUpThePowerSync(t *testing.T) { // A6
	for _, unproven := range []bool{false, true} {
		s := memory.New(memory.Options{})
		t.Cleanup(func() { _ = s.Close() })
		owned(t, s, "named", "red", func(n *node.Node) { n.DriverInfo["ipmi_address"], n.Unproven = "bmc.invalid", unproven })
		e := NewSharedBMCs(s, skills)
		e.SweepTime = func() time.Duration { return time.Hour }
		assert.Equal(t, !unproven, e.Unsure())
	}
}
