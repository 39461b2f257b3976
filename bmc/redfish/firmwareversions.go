// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/internal/survey"
	"ferrite/bmc/redfish/internal/update"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// inventoryTime bounds a reading of the firmware inventory within an update.
const inventoryTime = 5 * time.Minute

// FirmwareComponents reads the versions of BIOS, BMC and network adapters.
func (d driver) FirmwareComponents(ctx context.Context, n *node.Node) ([]node.FirmwareComponent, error) {
	return query(ctx, d, n, "get firmware", (*machine).firmware)
}

func (m *machine) adapters() ([]object, error) {
	chassis, err := m.chassis()
	if err != nil {
		return nil, err
	}
	return m.Members(chassis.Link("NetworkAdapters"))
}

func (m *machine) firmware() (all []node.FirmwareComponent, _ error) {
	m = m.looking()
	m.Ahead(m.system.Links("Links", "Chassis")...)
	manager, err := m.Optional(m.managerPaths()...)
	if err != nil {
		return nil, err
	}
	add := func(name, version string, o object) {
		if clip := func(s string) string { return strings.TrimSpace(resource.Clip(s)) }; clip(version) != "" {
			all = append(all, node.FirmwareComponent{
				Component: clip(name), Version: clip(version), Vendor: clip(o.Text("Manufacturer")), Model: clip(o.Text("Model")), SerialNumber: clip(o.Text("SerialNumber")),
			})
		}
	}
	add("bios", m.system.Text("BiosVersion"), nil)
	add("bmc", manager.Text("FirmwareVersion"), manager)
	adapters, _ := m.adapters() // many BMCs fail here while the machine is off
	for _, a := range adapters[:min(len(adapters), 64)] {
		if controllers := a.Objects("Controllers"); controllers != nil {
			add(adapterName(a), controllers[0].Text("FirmwarePackageVersion"), a)
		}
	}
	return all, nil
}

// versionOf returns a component's version. For an update that names no component, it returns those of BIOS and BMC.
func versionOf(all []node.FirmwareComponent, component string) string {
	if component == "" {
		if bios, manager := versionOf(all, "bios"), versionOf(all, "bmc"); bios != "" && manager != "" {
			return bios + ", " + manager
		}
		return ""
	}
	if i := slices.IndexFunc(all, func(c node.FirmwareComponent) bool { return c.Component == strings.TrimSpace(component) }); i >= 0 {
		return all[i].Version
	}
	return ""
}

// adapterName returns an adapter's name as a component. Some BMCs pad serial numbers with spaces.
func adapterName(a object) string {
	return "nic:" + cmp.Or(strings.TrimSpace(a.Text("SerialNumber")), strings.TrimSpace(a.Text("Id")))
}

// version reads the version of one component; "" = the BMC shows none. An update reads its versions only through it.
func (m *machine) version(component string) (string, error) {
	if node.IsInventoryName(component) {
		c, err := survey.Component(m.forSurvey(), component, inventoryTime)
		return c.Version, err
	}
	all, err := m.firmware()
	return versionOf(all, component), err
}

// checkVersions fails unless the components of a bundle have their versions.
func checkVersions(m *machine, args object) (*node.Learned, error) {
	wanted := args.Object("versions")
	for _, component := range slices.Sorted(maps.Keys(wanted)) {
		found, err := m.version(component)
		if err != nil {
			return nil, err
		}
		if !update.Runs(found, wanted.Text(component)) {
			return nil, refusal(m.node, node.Internal, "Firmware update failed for node %s: %s has version %q, and %q was wanted. Its image was sent once for several components: "+
				"check that it has firmware for this one, or give this one targets of its own.", m.node.UUID, component, found, wanted.Text(component))
		}
	}
	return nil, nil
}
