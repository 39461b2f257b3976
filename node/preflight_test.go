// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// installed returns a story about a running machine with an agent ramdisk.
func installed(t *testing.T, state State) *replay {
	r := newReplay(t, nil, "")
	r.n = r.fresh("ipmi")
	r.n.Interfaces["deploy"], r.n.Interfaces["inspect"], r.n.Interfaces["rescue"] = "direct", "agent", "agent"
	r.n.ProvisionState, r.n.PowerState = state, PowerOn
	r.n.InstanceUUID, r.n.InstanceInfo = "instance", map[string]any{ImageSource: "http://images.example/a.raw"}
	return r
}

func TestAFailedPreflightFailsTheFlowAndTouchesNothing(t *testing.T) {
	for _, c := range []struct {
		verb             string
		from, to, target State
	}{
		{"active", Available, DeployFailed, Active},
		{"active", DeployFailed, DeployFailed, Active},
		{"rebuild", Active, DeployFailed, Active},
		{"provide", Manageable, CleanFailed, Available},
		{"clean", Manageable, CleanFailed, Manageable},
		{"inspect", Manageable, InspectFailed, Manageable},
		{"service", Active, ServiceFailed, Active},
		{"rescue", Active, RescueFailed, Rescue},
		{"adopt", Manageable, AdoptFailed, Active},
		{"deleted", Active, ErrorState, ""},
		{"deleted", ErrorState, ErrorState, ""},
	} {
		r := installed(t, c.from)
		m := SetProvision{Verb: c.verb, RescuePassword: "x", Failure: "the file is missing"}
		_, err := Step(r.env, r.n, m)
		require.EqualError(t, err, m.Failure, "without FailFlow")

		m.FailFlow = true
		d, err := Step(r.env, r.n, m)
		require.NoError(t, err, c)
		n := d.Node
		require.Equal(t, []State{c.to, c.target}, []State{n.ProvisionState, n.TargetProvisionState}, c)
		require.Equal(t, m.Failure, n.LastError)
		require.Empty(t, d.Effects, c)
		require.Nil(t, n.Intent, c)
		require.False(t, n.Maintenance, c)
		require.Equal(t, []any{"instance", r.n.InstanceInfo, PowerOn}, []any{n.InstanceUUID, n.InstanceInfo, n.PowerState}, c)
		require.Len(t, d.History, 1, c)
		require.Len(t, d.Notices, 2, c)
		require.Equal(t, []any{Start, Failure, m.Failure}, []any{d.Notices[0].Status, d.Notices[1].Status, d.Notices[1].Node.LastError}, c)
	}
}

// failingChecks are drivers that object to a node's image or to its network.
type failingChecks struct {
	noChecks
	image, parts string
}

func (c failingChecks) Use(_ *Node, u Use) string {
	return map[Use]string{UseImage: c.image}[u]
}

func (c failingChecks) Parts(*Node, string, FlowKind) string { return c.parts }

func TestARefusalOfTheRulesBecomesTheErrorOfTheFlow(t *testing.T) {
	r := installed(t, Available)
	r.env.Facts.Checks = failingChecks{image: "the image has no checksum"}
	r.env.Policy.AutomaticLessee, r.env.Policy.LesseeSource = true, "request"
	m := SetProvision{Verb: "active", Configdrive: "drive", Project: "blue"}
	_, refusal := Step(r.env, r.n, m)
	require.ErrorContains(t, refusal, "no checksum")

	m.FailFlow = true
	r.send(m)
	require.Equal(t, []any{DeployFailed, refusal.Error(), ""}, []any{r.n.ProvisionState, r.n.LastError, r.n.Lessee})
	require.NotContains(t, r.n.InstanceInfo, "configdrive")
	require.Empty(t, r.effects)
}

func TestSomeRequestsAreRefusedAlsoWhereFlowsFail(t *testing.T) {
	maintenance := func(n *Node) { n.Maintenance = true }
	for name, c := range map[string]struct {
		verb   string
		from   State
		change func(*Node)
	}{
		"the wrong state":        {"provide", Active, func(*Node) {}},
		"deploy in maintenance":  {"deploy", Available, maintenance},
		"service in maintenance": {"service", Active, maintenance},
		"a retired node":         {"provide", Manageable, func(n *Node) { n.Retired = true }},
		"a protected node":       {"deleted", Active, func(n *Node) { n.Protected = true }},
		"an unread machine":      {"active", Available, func(n *Node) { n.Unread = true }},
		"a flow that waits":      {"deleted", WaitCallBack, func(*Node) {}},
		"a held service":         {"service", ServiceHold, func(*Node) {}},
		"no way to unrescue":     {"rescue", Active, func(n *Node) { n.Interfaces["rescue"] = "no-rescue" }},
	} {
		r := installed(t, c.from)
		c.change(r.n)
		d, err := Step(r.env, r.n, SetProvision{Verb: c.verb, RescuePassword: "x", FailFlow: true, Failure: "the file is missing"})
		require.Error(t, err, name)
		require.Nil(t, d.Node, name)
	}
}

func TestTheRefusalOfADeploymentIsKnownInAnyState(t *testing.T) {
	r := installed(t, Enroll)
	r.n.Maintenance = true
	verdict := func() Validity {
		verdicts := map[string]Validity{"deploy": {OK: true}, "network": {OK: true}}
		Judge(r.env, r.n, verdicts)
		return verdicts["deploy"]
	}
	require.Equal(t, Validity{OK: true}, verdict())
	r.env.Facts.Templates = []StepSpec{{Interface: "deploy", Step: "x", Priority: 1, Args: map[string]any{"a": string(make([]byte, maxListArgs))}}}
	require.Contains(t, verdict().Reason, "cannot run these steps")
	r.env.Facts.Templates, r.env.Facts.Checks = nil, failingChecks{parts: "no provisioning network"}
	require.Contains(t, verdict().Reason, "no provisioning network")
	require.Equal(t, Enroll, r.n.ProvisionState)
}
