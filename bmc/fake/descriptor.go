// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"slices"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/gate"
)

// Skills is what the driver of New can do: every kind of interface but the network has a fake.
var Skills = node.Skills{
	Kinds: []string{
		"bios", "boot", "console", "deploy", "firmware", "inspect", "management", "power", "raid", "rescue", "storage", "vendor",
	},
	Pretends:    true,
	VendorTests: []string{"second_method", "third_method_sync", "fourth_method_shared_lock", "log_passthrough"},
	Steps: []node.StepRow{ // none of them touches a machine
		{Interface: "deploy", Step: "deploy", Acts: gate.Reads},
		{Interface: "deploy", Step: "take_over", Acts: gate.Reads},
		{Interface: "deploy", Step: "tear_down", Acts: gate.Reads},
		{Interface: "deploy", Step: "prepare", Acts: gate.Reads},
		{Interface: "deploy", Step: "clean_up", Acts: gate.Reads},
		{Interface: "vendor", Step: "log_passthrough", Acts: gate.Reads},
		{Interface: "vendor", Step: stepWait, Acts: gate.Reads},
		{Interface: "raid", Step: "create_configuration", Acts: gate.Reads},
		{Interface: "raid", Step: "apply_configuration", Acts: gate.Reads},
		{Interface: "raid", Step: "delete_configuration", Acts: gate.Reads},
		{Interface: "bios", Step: "apply_configuration", Acts: gate.Reads},
		{Interface: "bios", Step: "factory_reset", Acts: gate.Reads},
		{Interface: "bios", Step: "cache_bios_settings", Acts: gate.Reads},
		{Interface: "firmware", Step: "update", Acts: gate.Reads},
		{Interface: "inspect", Step: "inspect_hardware", Acts: gate.Reads},
		{Interface: "rescue", Step: "rescue", Acts: gate.Reads},
		{Interface: "rescue", Step: "unrescue", Acts: gate.Reads},
	},
	Indicators: true, VirtualMedia: true, BootMode: true, SecureBoot: true,
}

// NoopSkills is what Noop can do. Its network takes every VIF and forgets it, its storage has no volumes, and its
// deployments only go through the states.
var NoopSkills = node.Skills{
	Kinds: []string{"management", "network", "storage", "deploy"}, PretendsAs: "deploy",
	Steps: slices.DeleteFunc(slices.Clone(Skills.Steps), func(r node.StepRow) bool { return r.Interface != "deploy" }),
}

// Describe declares the driver. Its hardware type accepts every enabled interface.
func Describe(cfg *Config) bmc.Descriptor {
	return bmc.Descriptor{
		Types: []node.HardwareType{{Name: "fake-hardware", AnyEnabled: true, Interfaces: map[string][]string{
			"bios": {"fake", "no-bios"}, "boot": {"fake", "ipxe", "pxe"}, "console": {"fake", "no-console"},
			"deploy": {"fake", "direct", "autodetect", "ramdisk"}, "firmware": {"fake", "no-firmware"},
			"inspect": {"fake", "no-inspect", "agent"}, "management": {"fake", "noop"}, "network": {"noop", "flat", "neutron"},
			"power": {"fake"}, "raid": {"fake", "no-raid", "agent"}, "rescue": {"fake", "no-rescue", "agent"},
			"storage": {"noop", "fake"}, "vendor": {"fake", "no-vendor"},
		}}},
		Interfaces: []bmc.Interface{
			{Name: "fake", Skills: &Skills, New: func() *bmc.Driver { return New(*cfg) }},
			{Name: "fake-graphical", Skills: &GraphicalSkills, New: func() *bmc.Driver { return Graphical(*cfg) }, Late: true},
		},
		Validate: func() error { return cfg.Validate() },
	}
}
