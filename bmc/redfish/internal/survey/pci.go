// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"slices"

	"ferrite/bmc/redfish/resource"
)

// pciDevice is a PCI device with those of its functions that exist. Functions that a BMC lists without devices have a nil one.
type pciDevice struct {
	resource.Properties
	functions []object
}

// pciList is the PCI devices of a machine.
type pciList struct {
	devices  []pciDevice
	complete bool // nothing has failed
}

// pciDevices reads the system's PCI devices, or else those in its chassis.
func (s *survey) pciDevices(allChassis []object) (l pciList) {
	const part = "PCI devices"
	failures, devices := s.failures, s.System().Links("PCIeDevices")
	lacksChassis := len(devices) == 0 && s.lacksChassis
	if len(devices) == 0 {
		for _, chassis := range allChassis {
			devices = slices.Concat(devices, s.pathsToRead(part, chassis.Link("PCIeDevices")), chassis.Links("Links", "PCIeDevices"))
		}
	}
	var paths []string
	owners := map[string]int{} // index of each function's device
	for i, d := range s.each(part, distinct(devices)) {
		listed := s.pathsToRead(part, d.Link("PCIeFunctions"))
		if len(listed) == 0 {
			listed = d.Links("Links", "PCIeFunctions")
		}
		for _, path := range listed {
			owners[path] = i
		}
		paths, l.devices = append(paths, listed...), append(l.devices, pciDevice{Properties: d})
	}
	if len(paths) == 0 {
		for _, path := range s.System().Links("PCIeFunctions") {
			paths, owners[path], l.devices = append(paths, path), len(l.devices), append(l.devices, pciDevice{})
		}
	}
	s.visit(part, distinct(paths), func(path string, f object) {
		if d := &l.devices[owners[path]]; !f.IsAbsent() && f.Text("VendorId")+f.Text("DeviceId") != "" {
			d.functions = append(d.functions, f)
		}
	})
	l.complete = s.failures == failures && !lacksChassis
	return l
}

func (l pciList) functions() (all []object) {
	for _, d := range l.devices {
		all = append(all, d.functions...)
	}
	return all
}
