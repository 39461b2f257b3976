// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"reflect"
	"testing"
	"time"

	"ferrite/internal/config"
	"ferrite/node"
)

// TestCreateTakesNoSystemFields: a client that creates a node cannot set fields that the conductor maintains.
func TestCreateTakesNoSystemFields(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	env := node.Env{Now: now, Self: node.Owner{Name: "c1", Incarnation: 1}, Policy: config.Defaults(RealPolicy())}
	asked := &node.Node{
		UUID: "n1", Driver: "fake-hardware", PowerState: node.PowerOn, TargetPowerState: node.PowerOn, TargetProvisionState: node.Active,
		LastError: "x", Intent: &node.Intent{ID: "op"}, Owner: node.Owner{Name: "c9", Incarnation: 9, Epoch: 9}, SyncFails: 3, Outer: 8,
		Rev: 7, Created: 7, CreatedAt: now.Add(time.Hour), UpdatedAt: now, ProvisionUpdatedAt: now,
	}
	before := *asked
	d, err := Step(env, nil, node.CreateNode{Node: asked})
	if err != nil {
		t.Fatal(err)
	}
	want := &node.Node{
		UUID: "n1", Driver: "fake-hardware", Interfaces: d.Node.Interfaces, ProvisionState: node.Enroll, CreatedAt: now,
		Owner: node.Owner{Name: "c1", Incarnation: 1, Epoch: 1}, Outer: 1,
	}
	if !reflect.DeepEqual(d.Node, want) {
		t.Errorf("got  %+v\nwant %+v", d.Node, want)
	}
	if !d.Create || d.Reply != d.Node {
		t.Errorf("decision %+v", d)
	}
	if start := d.Notices[0].Node; !start.CreatedAt.IsZero() {
		t.Errorf("start shows created_at %s; wanted none yet", start.CreatedAt)
	}
	if !reflect.DeepEqual(before, *asked) {
		t.Error("the message was written to")
	}
}

func TestCreateNeedsAnEnabledHardwareType(t *testing.T) {
	p := config.Defaults(RealPolicy())
	p.HardwareTypes = []string{"ipmi", "ilo"}
	for driver, want := range map[string]node.Kind{"ipmi": "", "fake-hardware": node.NoHost, "ilo": node.NoHost, "": node.NoHost} {
		d, err := Step(node.Env{Policy: p}, nil, node.CreateNode{Node: &node.Node{UUID: "n1", Driver: driver}})
		got := node.Kind("")
		if err != nil {
			got = kindOf(err)
		}
		if got != want {
			t.Errorf("driver %q: %v (%s), wanted %q", driver, err, got, want)
		}
		if err != nil && len(d.Notices) > 0 {
			t.Errorf("driver %q: %d notices; no conductor is found before the start event", driver, len(d.Notices))
		}
	}
}

// TestDefaultInterfaces: the configured default comes first where the driver supports it, else the type's best enabled.
func TestDefaultInterfaces(t *testing.T) {
	h, _ := RealPolicy().Types.Find("ipmi")
	for _, c := range []struct {
		kind       string
		enabled    []string
		configured string
		want       string
	}{
		{"deploy", []string{"direct", "fake"}, "", "direct"},
		{"deploy", []string{"direct", "fake"}, "fake", "fake"},
		{"deploy", []string{"direct", "fake"}, "ansible", "direct"}, // not enabled
		{"power", []string{"ipmitool", "fake"}, "fake", "ipmitool"}, // not supported
		{"power", []string{"fake"}, "", ""},
	} {
		p := node.Policy{Enabled: map[string][]string{c.kind: c.enabled}, Defaults: map[string]string{c.kind: c.configured}}
		got := p.Default(h, c.kind)
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestARealMachineGetsTheDeployInterfaceFakeOnlyByChoice(t *testing.T) { // F5
	for _, c := range []struct {
		driver  string
		chosen  string
		enabled []string
		want    string
	}{
		{driver: "ipmi", want: "direct"},
		{driver: "redfish", want: "direct"},
		{driver: "ipmi", chosen: "fake", want: "fake"},
		{driver: "ipmi", enabled: []string{"fake"}, want: "fake"},
		{driver: "fake-hardware", want: "fake"},
	} {
		p := RealPolicy()
		p.HardwareTypes, p.Defaults = []string{c.driver}, map[string]string{"deploy": c.chosen}
		if c.enabled != nil {
			p.Enabled["deploy"] = c.enabled
		}
		d, err := Step(node.Env{Self: node.Owner{Name: "c1"}, Policy: p}, nil, node.CreateNode{Node: &node.Node{UUID: "n1", Driver: c.driver}})
		if err != nil || d.Node.Interfaces["deploy"] != c.want || d.Node.ProvisionalDeploy {
			t.Errorf("%+v: %v, %+v", c, err, d.Node)
		}
	}
}

func TestWithIronicsFileAndNeutronANewNodeGetsARealNetwork(t *testing.T) { // F5
	h, _ := RealPolicy().Types.Find("redfish")
	for _, c := range []struct {
		prefer, neutron bool
		enabled         []string
		want            string
	}{
		{true, true, []string{"noop", "neutron"}, "neutron"},
		{true, true, []string{"neutron", "flat", "noop"}, "flat"},
		{true, true, []string{"noop"}, "noop"},
		{true, false, []string{"flat", "noop"}, "noop"},
		{false, true, []string{"flat", "noop"}, "noop"},
	} {
		p := node.Policy{PreferReal: c.prefer, Neutron: c.neutron, Enabled: map[string][]string{"network": c.enabled}}
		if got := p.Default(h, "network"); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// TestStepWithoutNode: only creation needs none.
func TestStepWithoutNode(t *testing.T) {
	if _, err := Step(node.Env{}, nil, node.DeleteNode{}); kindOf(err) != node.NotFound {
		t.Errorf("delete of nothing: %v", err)
	}
	if _, err := Step(node.Env{}, &node.Node{UUID: "n1"}, node.GetBootDevice{}); kindOf(err) != node.Internal {
		t.Errorf("a message without a rule: %v", err)
	}
}

// TestNothingUnstoredHasATime: the error of an object that was never stored shows created_at null (spec notifications.md
// section 2), whether the rules or the store refused it. // N1
func TestNothingUnstoredHasATime(t *testing.T) {
	at := time.Date(2026, 5, 1, 9, 0, 0, 0, time.UTC)
	env := node.Env{Now: at, Self: node.Owner{Name: "c1"}, Policy: config.Defaults(RealPolicy())}
	env.Policy.HardwareTypes, env.Policy.Enabled = []string{"fake-hardware"}, RealPolicy().Enabled
	given := func(in map[string]string) node.CreateNode {
		return node.CreateNode{Node: &node.Node{UUID: "n1", Name: "rack1", Driver: "fake-hardware", Interfaces: in, CreatedAt: at.Add(-time.Hour), UpdatedAt: at}}
	}
	created, err := Step(env, nil, given(nil))
	if err != nil {
		t.Fatal(err)
	}
	there, taken := Step(env, &node.Node{UUID: "n1", Name: "older", CreatedAt: at.Add(-time.Hour)}, given(nil))
	bad, invalid := Step(env, nil, given(map[string]string{"power": "steam"}))
	if kindOf(taken) != node.Exists || kindOf(invalid) != node.Invalid {
		t.Fatalf("refused with %v and %v; wanted exists and invalid", taken, invalid)
	}
	for what, got := range map[string][]node.Notice{"store": node.Unstored(created.Notices), "same uuid": there.Notices, "rules": bad.Notices} {
		if len(got) != 2 || got[0].Status != node.Start || got[1].Status != node.Failure || got[1].Action != "create" || !got[1].API {
			t.Errorf("%s: told %+v; wanted create.start and create.error", what, got)
			continue
		}
		for _, x := range got {
			if x.Node.Name != "rack1" || !x.Node.CreatedAt.IsZero() || !x.Node.UpdatedAt.IsZero() {
				t.Errorf("%s: %s shows %q created %s; wanted rack1 without times", what, x.Status, x.Node.Name, x.Node.CreatedAt)
			}
		}
	}
	if created.Notices[1].Status != node.End || created.Notices[1].Node.CreatedAt != at {
		t.Errorf("the decision's own end was changed: %+v", created.Notices[1])
	}
	changed := node.Unstored([]node.Notice{{Action: "provision_set", Status: node.End}, {Action: "update", Status: node.Start, API: true, Other: "new"}, {Action: "update", Status: node.End, API: true, Other: "stored"}})
	if len(changed) != 2 || changed[1].Other != "new" || changed[1].Status != node.Failure {
		t.Errorf("an update became %+v; wanted start and error with the new values", changed)
	}
}
