// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"strings"
	"testing"
	"time"

	"ferrite/internal/config"
	"ferrite/node"
)

func TestRaidIsAWishThatIsStored(t *testing.T) {
	env := node.Env{Now: time.Date(2026, 5, 1, 9, 0, 0, 0, time.UTC), Self: node.Owner{Name: "c1"}, Policy: config.Defaults(RealPolicy())}
	wish := map[string]any{"logical_disks": []any{map[string]any{"raid_level": "1", "size_gb": 100.0}}}
	n := &node.Node{UUID: "n1", Driver: "fake-hardware", ProvisionState: node.Active, Interfaces: map[string]string{"raid": "fake"}}
	d, err := Step(env, n, node.SetRaidConfig{Config: wish})
	if err != nil || d.Node.TargetRaidConfig["logical_disks"] == nil || d.Node.Outer != 1 || len(d.Notices)+len(d.Effects)+len(d.History) != 0 {
		t.Errorf("%v, %+v; wanted it stored and nothing else", err, d)
	}
	if d, err = Step(env, d.Node, node.SetRaidConfig{Config: map[string]any{}}); err != nil || len(d.Node.TargetRaidConfig) != 0 {
		t.Errorf("%v, %+v; wanted it taken back", err, d.Node)
	}
	n.Interfaces = map[string]string{"raid": "no-raid"}
	if d, err = Step(env, n, node.SetRaidConfig{Config: wish}); kindOf(err) != node.NotFound || d.Node != nil {
		t.Errorf("no-raid: %v, %+v; wanted not found", err, d)
	}
}

// TestWhatNoDriverCanSetFailsAfterwards: the request is accepted, and the node then reports why it failed.
func TestWhatNoDriverCanSetFailsAfterwards(t *testing.T) {
	env := node.Env{Now: time.Date(2026, 5, 1, 9, 0, 0, 0, time.UTC), Self: node.Owner{Name: "c1"}, Policy: config.Defaults(RealPolicy())}
	for _, c := range []struct {
		m    node.Msg
		want string
	}{
		{node.SetBootMode{Mode: "uefi"}, "Failed to change boot mode to 'uefi: Driver ipmi does not support set_boot_mode (disabled or not implemented)."},
		{node.SetSecureBoot{On: true}, "Failed to change secure_boot state to 'True': Driver ipmi does not support set_secure_boot_state (disabled or not implemented)."},
	} {
		n := &node.Node{UUID: "n1", Driver: "ipmi", ProvisionState: node.Active}
		d, err := Step(env, n, c.m)
		if err != nil || d.Node.LastError != c.want || d.Node.BootMode != "" || d.Node.SecureBoot != nil || len(d.History) != 1 || d.History[0].Severity != "ERROR" || len(d.Effects) != 0 {
			t.Errorf("%s: %v, %+v", c.m.MsgName(), err, d)
		}
	}
}

// TestMachineSettingsKeepTheLock: all three are changes and wait for an operation to end. // S8
func TestMachineSettingsKeepTheLock(t *testing.T) {
	n := &node.Node{UUID: "n1", Driver: "ipmi", ProvisionState: node.Active, Interfaces: map[string]string{"raid": "fake"}, Intent: &node.Intent{Verb: "set power", Owner: node.Owner{Name: "c1"}}}
	for _, m := range []node.Msg{node.SetRaidConfig{}, node.SetBootMode{Mode: "bios"}, node.SetSecureBoot{}} {
		if d, err := Step(node.Env{Policy: config.Defaults(RealPolicy())}, n, m); kindOf(err) != node.Locked || d.Node != nil || !strings.Contains(err.Error(), "c1") {
			t.Errorf("%s on a locked node: %v, %+v", m.MsgName(), err, d.Node)
		}
	}
}
