// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"maps"

	"ferrite/bmc"
	"ferrite/bmc/fake"
	"ferrite/bmc/ipmi"
	"ferrite/bmc/redfish"
	"ferrite/deploy/direct"
	"ferrite/node"
)

// skills are the drivers' skills by interface name. Nodes are placed by the addresses of their BMCs, and shown, before any driver has
// started.
var skills = merged(redfish.Skills, node.Drivers{
	"ipmitool": &ipmi.Skills, "ipmitool-socat": &ipmi.ConsoleSkills, "fake": &fake.Skills, "noop": &fake.NoopSkills, "flat": &fake.FlatSkills, "fake-graphical": &fake.GraphicalSkills,
	"direct": &direct.Skills, "agent": &direct.AgentSkills, "ramdisk": &direct.RamdiskSkills, "bootc": &direct.BootcSkills, "custom-agent": &direct.CustomSkills,
	"redfish-virtual-media": &direct.MediaSkills, "idrac-redfish-virtual-media": &direct.MediaSkills, "redfish-https": &direct.HTTPBootSkills,
	"redfish-graphical": &redfish.GraphicalSkills, "autodetect": &direct.AutodetectSkills,
})

// Skills returns what the drivers can do, by the names of their interfaces. Callers must not change it.
func Skills() node.Drivers { return skills }

// driversOn returns the drivers under the same names.
func driversOn(e *ipmi.Client, r *redfish.Client, cfg fake.Config, agents direct.Config) map[string]*bmc.Driver {
	all := merged(r.Drivers(), map[string]*bmc.Driver{"ipmitool": e.Driver(), "fake": fake.New(cfg), "noop": fake.Noop(), "flat": fake.Flat()})
	all["ipmitool-socat"] = e.ConsoleDriver()
	all["fake-graphical"] = fake.Graphical(cfg)
	all["redfish-graphical"] = r.Graphical()
	media := direct.VirtualMedia(agents, all["redfish"].Media)
	all["redfish-virtual-media"], all["idrac-redfish-virtual-media"] = media, media
	all["redfish-https"] = direct.HTTPBoot(agents, r.HTTPBoot())
	media.Validate, all["redfish-https"].Validate = r.MediaValidator(), all["redfish"].Validate
	return merged(direct.Drivers(agents), all)
}

func merged[M ~map[string]V, V any](from, into M) M {
	maps.Copy(into, from)
	return into
}
