// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/rules"
)

func TestConsoleAndRescueArePreferredWhereTheyWork(t *testing.T) {
	p := rules.RealPolicy()
	defaults := func(driver string) string {
		h, _ := p.Types.Find(driver)
		return p.Default(h, "console") + " " + p.Default(h, "rescue")
	}
	assert.Equal(t, "no-console no-rescue", defaults("ipmi"))

	p.PreferRepair = true
	assert.Equal(t, "ipmitool-socat agent", defaults("ipmi"))
	assert.Equal(t, "no-console agent", defaults("redfish"))
	assert.Equal(t, "fake fake", defaults("fake-hardware"))

	p.Defaults = map[string]string{"console": "no-console"}
	p.Enabled["rescue"] = []string{"no-rescue"}
	assert.Equal(t, "no-console no-rescue", defaults("ipmi"))
}

func TestWhichInterfacesOfAnActiveNodeMayChange(t *testing.T) {
	env := node.Env{Self: node.Owner{Name: "c1", Incarnation: 1}, ID: "op", Policy: config.Defaults(rules.RealPolicy())}
	for _, c := range []struct {
		kind, from, to    string
		switches, allowed bool
	}{
		{"console", "no-console", "ipmitool-socat", false, true},
		{"rescue", "no-rescue", "agent", false, true},
		{"firmware", "no-firmware", "redfish", false, true},
		{"rescue", "agent", "no-rescue", false, false},
		{"raid", "no-raid", "redfish", false, false},
		{"raid", "no-raid", "redfish", true, true},
		{"deploy", "direct", "fake", true, false},
		{"network", "flat", "noop", true, false},
	} {
		n := &node.Node{UUID: "n1", Driver: "redfish", ProvisionState: node.Active, Interfaces: map[string]string{c.kind: c.from}}
		want := &node.Node{Interfaces: map[string]string{c.kind: c.to}}
		_, err := rules.Step(env, n, node.UpdateNode{Want: want, Changed: []string{c.kind + "_interface"}, SwitchesDriver: c.switches})
		if c.allowed {
			assert.NoError(t, err, "%+v", c)
		} else {
			assert.ErrorContains(t, err, "ferrite node maintenance on n1", "%+v", c)
		}
	}
}
