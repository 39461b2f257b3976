// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drivers

import (
	"ferrite/bmc"
	"ferrite/bmc/fake"
	"ferrite/bmc/ipmi"
	"ferrite/bmc/plugin"
	"ferrite/bmc/redfish"
	"ferrite/deploy/cinder"
	"ferrite/deploy/direct"
	"ferrite/deploy/neutron"
	"ferrite/internal/openstack/glance"
)

// Config holds the settings of all drivers.
type Config struct {
	IPMI      ipmi.Config
	PETListen string `setting:"ipmi.pet_listen"` // UDP address for platform event traps; "" = none
	Redfish   redfish.Config
	Fake      fake.Config
	Direct    direct.Config // agents that install and clean machines

	Glance glance.Config

	Neutron neutron.Config

	Cinder cinder.Config

	ProgramDir string   `setting:"drivers_dir"`
	Programs   []string // those of ProgramDir that run; see EnablePrograms

	Extra []bmc.Descriptor // drivers that are not built in; they follow the others
}

// Defaults returns the values of the fields that no setting fills.
func Defaults() Config { return Config{IPMI: ipmi.Defaults(), Redfish: redfish.Defaults()} }

// Descriptors lists all drivers. The order is that of the enabled interfaces, which upgrades compare (L4): a new driver goes last.
func (c *Config) Descriptors() List {
	return append(List{
		ipmi.Describe(&c.IPMI, c.PETListen),
		generic,
		cinder.Describe(&c.Cinder, func() bool { return c.Direct.Server != nil }),
		direct.Describe(&c.Direct),
		fake.Describe(&c.Fake),
		redfish.Describe(&c.Redfish, redfish.ImageBoot{CD: &direct.MediaSkills, HTTP: &direct.HTTPBootSkills, New: c.Direct.MediaBoot}),
		neutron.Describe(&c.Neutron),
		manual(),
		plugin.Describe(c.ProgramDir, c.Programs),
	}, c.Extra...)
}

// Builtin lists the drivers for callers that need only their tables.
func Builtin() List { return new(Config).Descriptors() }

// generic declares the interfaces that talk to no hardware and have no settings.
var generic = bmc.Descriptor{Interfaces: []bmc.Interface{
	{Name: "no-bios"},
	{Name: "no-console"},
	{Name: "no-firmware"},
	{Name: "no-inspect"},
	{Name: "no-raid"},
	{Name: "no-rescue"},
	{Name: "no-vendor"},
	{Name: "ipxe"},
	{Name: "pxe"},
	{Name: "http-ipxe"},
	{Name: "http"},
	{Name: "noop", Skills: &fake.NoopSkills, New: fake.Noop, OptInAs: "deploy"},
}}
