// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"maps"
	"testing"
	"time"

	"ferrite/bmc/fake"
	"ferrite/bmc/ipmi"
	"ferrite/cluster/conductor/drivers"
	"ferrite/deploy/direct"
	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/rules"
)

// The stories use the real drivers' skills; tests inside the package cannot import them.
func init() {
	rules.RealPolicy = drivers.Builtin().Policy
	rules.RealDrivers = node.Drivers{"ipmitool": &ipmi.Skills, "fake": &fake.Skills, "noop": &fake.NoopSkills, "direct": &direct.Skills}
	rules.MoreDrivers = node.Drivers{"agent": &direct.AgentSkills, "ramdisk": &direct.RamdiskSkills, "bootc": &direct.BootcSkills, "autodetect": &direct.AutodetectSkills}
	rules.RealDrivers["redfish-virtual-media"] = &direct.MediaSkills
	rules.RealFiles = func(d node.Drivers, n *node.Node, u node.Use) []node.File {
		return direct.Config{Drivers: d}.Files(n, u)
	}
}

// A driver unknown to the rules gets exactly the skills that it declares.
func TestANewDriverNeedsNoRule(t *testing.T) {
	able := node.Skills{
		Kinds: node.InterfaceKinds, NMI: true, Identify: true, EventLog: true, VendorMethods: []string{node.VerbResetBMC},
		Reach: node.Reach{Address: "glow_address", Port: "glow_port", DefaultPort: "443", Login: []string{"glow_address", "glow_user"}},
	}
	in := map[string]string{}
	for _, kind := range node.InterfaceKinds {
		in[kind] = "glow"
	}
	n := &node.Node{
		UUID: "n1", Driver: "glow", Interfaces: in, ProvisionState: node.Manageable, PowerState: node.PowerOff,
		DriverInfo: map[string]any{"glow_address": "BMC7.example"}, Refused: &node.Refusal{At: time.Now(), Times: 1},
	}
	env := node.Env{Self: node.Owner{Name: "c1", Incarnation: 1}, ID: "op", Facts: node.Facts{Drivers: node.Drivers{"glow": &able}}}
	unable := env
	unable.Facts.Drivers = node.Drivers{"glow": {Kinds: []string{"power", "management", "vendor"}}}
	for _, m := range []node.Msg{
		node.SetConsole{Enabled: true},
		node.InjectNMI{},
		node.Identify{},
		node.ClearEvents{},
		node.CallVendor{Method: node.VerbResetBMC},
		node.SetProvision{Verb: "inspect"},
	} {
		if d, err := rules.Step(env, n, m); err != nil || d.Node == nil || d.Node.Intent == nil {
			t.Errorf("%s: %v, wanted an operation", m.MsgName(), err)
		}
		if _, err := rules.Step(unable, n, m); err == nil {
			t.Errorf("%s: begun, although the driver cannot", m.MsgName())
		}
	}
	if _, err := rules.Step(env, n, node.CallVendor{Method: node.VerbRaw}); err == nil {
		t.Error("a vendor method that the driver does not have was begun")
	}
	if at := env.Facts.Drivers.Endpoint(n); at != "bmc7.example:443" {
		t.Errorf("its BMC is at %q", at)
	}
}

// A login refusal holds until the BMC's address or credentials change.
func TestAnotherLoginEndsARefusal(t *testing.T) {
	env := node.Env{Self: node.Owner{Name: "c1", Incarnation: 1}, ID: "op", Policy: config.Defaults(rules.RealPolicy()), Facts: node.Facts{Drivers: rules.RealDrivers}}
	d, err := rules.Step(env, nil, node.CreateNode{Node: &node.Node{UUID: "n1", Driver: "ipmi", DriverInfo: map[string]any{"ipmi_address": "192.0.2.7"}}})
	if err != nil {
		t.Fatal(err)
	}
	n := d.Node
	n.Refused = &node.Refusal{At: time.Now(), Times: 2}
	for key, ends := range map[string]bool{"ipmi_password": true, "ipmi_address": true, "ipmi_cipher_suite": true, "deploy_kernel": false, "ipmi_force_boot_device": false} {
		want := n.Clone()
		want.DriverInfo = maps.Clone(n.DriverInfo)
		want.DriverInfo[key] = "x"
		d, err := rules.Step(env, n, node.UpdateNode{Base: n.Outer, Want: want, Changed: []string{"driver_info"}})
		if err != nil {
			t.Fatalf("%s: %v", key, err)
		}
		if ended := !d.Node.Refused.Spent(time.Now()); ended != ends {
			t.Errorf("another %s: the refusal has ended: %v, wanted %v", key, ended, ends)
		}
	}
}
