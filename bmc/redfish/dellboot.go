// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"path"
	"slices"
	"strconv"
	"strings"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// Many iDRAC versions take the standard target Cd for a physical drive. Their virtual CD boots through two attributes of the manager.
const (
	dellFirstDevice = "ServerBoot.1.FirstBootDevice"
	dellBootOnce    = "ServerBoot.1.BootOnce"
	dellVirtualCD   = "VCD-DVD"
)

func bootsDellMedia(n *node.Node) bool { return n.Interfaces["boot"] == idrac+"-virtual-media" }

// dellBoot returns the manager's attributes; nil means that the node boots the standard way.
func (m *machine) dellBoot() (object, error) {
	if !bootsDellMedia(m.node) {
		return nil, nil
	}
	manager, err := m.Optional(m.managerPaths()...)
	if manager == nil {
		return nil, err
	}
	own := slices.DeleteFunc(manager.Links("Links", "Oem", "Dell", "DellAttributes"), func(p string) bool { return path.Base(p) != manager.Text("Id") })
	return m.Optional(append(own, path.Join(manager.Link(), "Attributes"))...)
}

func bootsVirtualCD(attributes object) bool {
	return strings.EqualFold(attributes.Text("Attributes", dellFirstDevice), dellVirtualCD)
}

// setDellDevice selects the virtual CD and reports true, or deselects it for another device.
func (m *machine) setDellDevice(device, enabled string) (bool, error) {
	attributes, err := m.dellBoot()
	switch {
	case attributes != nil && device == node.MediaCD:
		bootOnce := map[string]string{once: "Enabled", continuous: "Disabled"}[enabled]
		return true, m.set(attributes, object{"Attributes": object{dellFirstDevice: dellVirtualCD, dellBootOnce: bootOnce}})
	case bootsVirtualCD(attributes):
		if err := m.set(attributes, object{"Attributes": object{dellFirstDevice: "Normal"}}); err != nil {
			return false, err
		}
		return false, m.refresh() // the standard override may have followed
	default:
		return false, err
	}
}

// bootableSlots leaves only slot 1 on an iDRAC 10 (generation 17 and later), which boots no other.
func (m *machine) bootableSlots(slots []object, device string) ([]object, error) {
	if device != node.MediaCD || !bootsDellMedia(m.node) {
		return slots, nil
	}
	manager, err := m.Optional(m.managerPaths()...)
	number, _, _ := strings.Cut(manager.Text("Model"), "G")
	if generation, _ := strconv.Atoi(number); generation > 16 {
		slots = slices.DeleteFunc(slots, func(s object) bool { return s.Text("Id") != "1" })
	}
	return slots, err
}

// CheckBoot refuses invalid keys, and the standard virtual media boot on iDRAC firmware that would silently boot something else.
func (d driver) CheckBoot(ctx context.Context, n *node.Node) error {
	if err := d.validateMedia(n); err != nil {
		return refusal(n, node.Unsupported, "%v", err)
	}
	if bootsDellMedia(n) || !slices.Contains(words(resource.Text(n.Properties["vendor"])), "dell") {
		return nil
	}
	return d.call(ctx, n, "get firmware", nil, func(m *machine) error {
		manager, err := m.Optional(m.managerPaths()...)
		version := manager.Text("FirmwareVersion")
		if err != nil || strings.HasPrefix(version, "6.") || strings.HasPrefix(version, "7.") {
			return err
		}
		return m.badArgument("The boot interface redfish-virtual-media is not suitable for node %s with iDRAC firmware %.40q: use idrac-redfish-virtual-media of hardware type idrac.", n.UUID, version)
	})
}
