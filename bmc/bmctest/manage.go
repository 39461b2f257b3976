// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmctest

import (
	"context"
	"errors"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/node"
)

// sensors: readings are well-formed, two reads return as many sensors, and reading changes nothing.
func sensors(t *testing.T, h Harness) {
	if h.Driver.Sensors == nil {
		return
	}
	before := 0
	if h.Mutations != nil {
		before = h.Mutations()
	}
	var ids [2][]string
	for i := range ids {
		all, err := h.Driver.Sensors.Sensors(t.Context(), h.Node)
		require.NoError(t, err)
		for _, s := range all.All {
			ids[i] = append(ids[i], s.ID)
			if s.ID == "" || s.Type == "" || math.IsNaN(s.Value) || math.IsInf(s.Value, 0) || len(s.Fields) == 0 {
				t.Errorf("a sensor that cannot be told: %+v", s)
			}
		}
	}
	assert.Len(t, ids[1], len(ids[0]), "the first reading gave %q", ids[0])
	if h.Mutations != nil && h.Mutations() != before {
		t.Error("reading sensors has sent a mutating command")
	}
	if h.Silence == nil {
		return
	}
	h.Silence()
	_, err := h.Driver.Sensors.Sensors(t.Context(), h.Node)
	require.ErrorAs(t, err, new(*bmc.Error), "sensors of a silent machine")
}

// manages: commands to the BMC itself need a permit like all others (S10), and are refused for a node that cannot work.
func manages(t *testing.T, h Harness) {
	commands := map[string]func(context.Context, *node.Node, bmc.Permit) error{}
	if r := h.Driver.Restarter; r != nil {
		commands["reset"] = func(ctx context.Context, n *node.Node, p bmc.Permit) error { return r.ResetBMC(ctx, n, true, p) }
	}
	if m := h.Driver.Light; m != nil {
		commands["light"] = func(ctx context.Context, n *node.Node, p bmc.Permit) error { return m.Identify(ctx, n, 0, p) }
	}
	if m := h.Driver.Events; m != nil {
		commands["clear"] = m.ClearEvents
	}
	if m := h.Driver.Raw; m != nil {
		commands["raw"] = func(ctx context.Context, n *node.Node, p bmc.Permit) error {
			_, err := m.SendRaw(ctx, n, []byte{6, 1}, p)
			return err
		}
	}
	for name, command := range commands {
		for _, p := range []bmc.Permit{nil, Permit{Refuse: bmc.ErrPermit}, Permit{Dead: true}} {
			require.ErrorIs(t, command(t.Context(), h.Node, p), bmc.ErrPermit, "%s with permit %+v", name, p)
		}
		if h.Bad == nil {
			continue
		}
		if refused := (*node.Error)(nil); !errors.As(command(t.Context(), h.Bad, Permit{}), &refused) || refused.Kind != node.Invalid {
			t.Errorf("%s of a bad node was not refused as invalid", name)
		}
	}
}

// skills: the declared skills match the implemented interfaces, and driver_info is documented.
func skills(t *testing.T, h Harness) {
	d := h.Driver
	if d.Skills == nil {
		t.Fatal("the driver has no skills: rules and routes would refuse all that it can do")
	}
	for _, c := range []struct {
		what       string
		said, have bool
	}{
		{"power", slices.Contains(d.Skills.Kinds, "power"), d.Power != nil && d.Validate != nil},
		{"management", slices.Contains(d.Skills.Kinds, "management"), d.Boot != nil},
		{"console", slices.Contains(d.Skills.Kinds, "console"), d.Console != nil},
		{"identify", d.Skills.Identify, d.Light != nil},
		{"an event log", d.Skills.EventLog, d.Events != nil},
		{"raw requests", slices.Contains(d.Skills.VendorMethods, node.VerbRaw), d.Raw != nil},
		{"a reset of the BMC", slices.Contains(d.Skills.VendorMethods, node.VerbResetBMC), d.Restarter != nil},
	} {
		assert.Equal(t, c.have, c.said, "%s: the skills differ from the driver's fields", c.what)
	}
	for _, kind := range d.Skills.Kinds {
		assert.Contains(t, node.InterfaceKinds, kind)
	}
	for _, key := range d.Skills.Reach.Login {
		if d.Properties[key] == "" {
			t.Errorf("driver_info %s is used for the login and not explained in Properties", key)
		}
	}
}
