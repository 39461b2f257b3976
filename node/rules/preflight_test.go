// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/flowplan"
)

// installed returns a story about a running machine with an agent ramdisk.
func installed(t *testing.T, state node.State) *replay {
	r := newReplay(t, nil, "")
	r.n = r.fresh("ipmi")
	r.n.Interfaces["deploy"], r.n.Interfaces["inspect"], r.n.Interfaces["rescue"] = "direct", "agent", "agent"
	r.n.ProvisionState, r.n.PowerState = state, node.PowerOn
	r.n.InstanceUUID, r.n.InstanceInfo = "instance", map[string]any{node.ImageSource: "http://images.example/a.raw"}
	return r
}

func TestAFailedPreflightFailsTheFlowAndTouchesNothing(t *testing.T) {
	for _, c := range []struct {
		verb             string
		from, to, target node.State
	}{
		{"active", node.Available, node.DeployFailed, node.Active},
		{"active", node.DeployFailed, node.DeployFailed, node.Active},
		{"rebuild", node.Active, node.DeployFailed, node.Active},
		{"provide", node.Manageable, node.CleanFailed, node.Available},
		{"clean", node.Manageable, node.CleanFailed, node.Manageable},
		{"inspect", node.Manageable, node.InspectFailed, node.Manageable},
		{"service", node.Active, node.ServiceFailed, node.Active},
		{"rescue", node.Active, node.RescueFailed, node.Rescue},
		{"adopt", node.Manageable, node.AdoptFailed, node.Active},
		{"deleted", node.Active, node.ErrorState, ""},
		{"deleted", node.ErrorState, node.ErrorState, ""},
	} {
		r := installed(t, c.from)
		m := node.SetProvision{Verb: c.verb, RescuePassword: "x", Failure: "the file is missing"}
		_, err := Step(r.env, r.n, m)
		require.EqualError(t, err, m.Failure, "without FailFlow")

		m.FailFlow = true
		d, err := Step(r.env, r.n, m)
		require.NoError(t, err, c)
		n := d.Node
		require.Equal(t, []node.State{c.to, c.target}, []node.State{n.ProvisionState, n.TargetProvisionState}, c)
		require.Equal(t, m.Failure, n.LastError)
		require.Empty(t, d.Effects, c)
		require.Nil(t, n.Intent, c)
		require.False(t, n.Maintenance, c)
		require.Equal(t, []any{"instance", r.n.InstanceInfo, node.PowerOn}, []any{n.InstanceUUID, n.InstanceInfo, n.PowerState}, c)
		require.Len(t, d.History, 1, c)
		require.Len(t, d.Notices, 2, c)
		require.Equal(t, []any{node.Start, node.Failure, m.Failure}, []any{d.Notices[0].Status, d.Notices[1].Status, d.Notices[1].Node.LastError}, c)
	}
}

// failingChecks are drivers that object to a node's image or to its network.
type failingChecks struct {
	flowplan.NoChecks
	image, parts string
}

func (c failingChecks) Use(_ *node.Node, u node.Use) string {
	return map[node.Use]string{node.UseImage: c.image}[u]
}

func (c failingChecks) Parts(*node.Node, string, node.FlowKind) string { return c.parts }

func TestARefusalOfTheRulesBecomesTheErrorOfTheFlow(t *testing.T) {
	r := installed(t, node.Available)
	r.env.Facts.Checks = failingChecks{image: "the image has no checksum"}
	r.env.Policy.AutomaticLessee, r.env.Policy.LesseeSource = true, "request"
	m := node.SetProvision{Verb: "active", Configdrive: "drive", Project: "blue"}
	_, refusal := Step(r.env, r.n, m)
	require.ErrorContains(t, refusal, "no checksum")

	m.FailFlow = true
	r.send(m)
	require.Equal(t, []any{node.DeployFailed, refusal.Error(), ""}, []any{r.n.ProvisionState, r.n.LastError, r.n.Lessee})
	require.NotContains(t, r.n.InstanceInfo, "configdrive")
	require.Empty(t, r.effects)
}

func TestSomeRequestsAreRefusedAlsoWhereFlowsFail(t *testing.T) {
	maintenance := func(n *node.Node) { n.Maintenance = true }
	for name, c := range map[string]struct {
		verb   string
		from   node.State
		change func(*node.Node)
	}{
		"the wrong state":        {"provide", node.Active, func(*node.Node) {}},
		"deploy in maintenance":  {"deploy", node.Available, maintenance},
		"service in maintenance": {"service", node.Active, maintenance},
		"a retired node":         {"provide", node.Manageable, func(n *node.Node) { n.Retired = true }},
		"a protected node":       {"deleted", node.Active, func(n *node.Node) { n.Protected = true }},
		"an unread machine":      {"active", node.Available, func(n *node.Node) { n.Unread = true }},
		"a flow that waits":      {"deleted", node.WaitCallBack, func(*node.Node) {}},
		"a held service":         {"service", node.ServiceHold, func(*node.Node) {}},
		"no way to unrescue":     {"rescue", node.Active, func(n *node.Node) { n.Interfaces["rescue"] = "no-rescue" }},
	} {
		r := installed(t, c.from)
		c.change(r.n)
		d, err := Step(r.env, r.n, node.SetProvision{Verb: c.verb, RescuePassword: "x", FailFlow: true, Failure: "the file is missing"})
		require.Error(t, err, name)
		require.Nil(t, d.Node, name)
	}
}

func TestTheRefusalOfADeploymentIsKnownInAnyState(t *testing.T) {
	r := installed(t, node.Enroll)
	r.n.Maintenance = true
	verdict := func() node.Validity {
		verdicts := map[string]node.Validity{"deploy": {OK: true}, "network": {OK: true}}
		flowplan.Judge(r.env, r.n, verdicts)
		return verdicts["deploy"]
	}
	require.Equal(t, node.Validity{OK: true}, verdict())
	r.env.Facts.Templates = []node.StepSpec{{Interface: "deploy", Step: "x", Priority: 1, Args: map[string]any{"a": string(make([]byte, node.MaxListArgs))}}}
	require.Contains(t, verdict().Reason, "cannot run these steps")
	r.env.Facts.Templates, r.env.Facts.Checks = nil, failingChecks{parts: "no provisioning network"}
	require.Contains(t, verdict().Reason, "no provisioning network")
	require.Equal(t, node.Enroll, r.n.ProvisionState)
}
