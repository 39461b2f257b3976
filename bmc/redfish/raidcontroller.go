// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// controller is a storage subsystem that has a collection of volumes.
type controller struct {
	storage
	collection object   // of the volumes
	chips      []object // its controllers in the narrow sense; none for drives on the processor's own lanes
	raidTypes  []string
	published  bool     // raidTypes is what the BMC says, even if it is empty
	volumes    []object // those of a RAID level
}

// volumeTypes are the RAID levels of the older schema.
var volumeTypes = map[string]string{
	"NonRedundant": "RAID0", "Mirrored": "RAID1", "StripedWithParity": "RAID5", "SpannedMirrors": "RAID10", "SpannedStripesWithParity": "RAID50",
}

// raidView is what a BMC shows of a machine's storage. Much of it may be missing while the machine is off or starts.
type raidView struct {
	subsystems  int
	controllers []controller
	starting    bool // the BMC says that it is not complete yet
}

// earlyBoot are the states of BootProgress in which the firmware has not yet started the controllers.
var earlyBoot = []string{
	"PrimaryProcessorInitializationStarted", "BusInitializationStarted", "MemoryInitializationStarted", "SecondaryProcessorInitializationStarted",
	"PCIResourceConfigStarted",
}

func (m *machine) discovery() string {
	return m.system.Text("Oem", "Hpe", "DeviceDiscoveryComplete", "DeviceDiscovery")
}

// justStarted reports whether Ferrite has switched the machine so recently that its firmware may still be looking for devices.
func (m *machine) justStarted() bool {
	at, err := time.Parse("2006-01-02T15:04:05", text(m.node.DriverInternalInfo["last_power_state_change"]))
	return err == nil && time.Since(at) < storageTime && !m.booted()
}

// booted reports whether the firmware has found all devices: the BMC says so, or an agent runs.
func (m *machine) booted() bool {
	return m.discovery() == "vMainDeviceDiscoveryComplete" || text(m.node.DriverInternalInfo["agent_url"]) != "" ||
		slices.Contains([]string{"SystemHardwareInitializationComplete", "SetupEntered", "OSBootStarted", "OSRunning"}, m.system.Text("BootProgress", "LastState"))
}

func (m *machine) viewRAID() (v raidView, _ error) {
	found, err := m.storage()
	if err != nil {
		return v, err
	}
	v.subsystems = len(found)
	v.starting = m.system.Text("PowerState") == "PoweringOn" ||
		!m.booted() && (m.discovery() != "" || slices.Contains(earlyBoot, m.system.Text("BootProgress", "LastState")))
	for _, s := range found {
		if s.Link("Volumes") == "" {
			continue
		}
		c, err := m.readController(s)
		if err != nil {
			return v, err
		}
		v.controllers = append(v.controllers, c)
		v.starting = v.starting || slices.ContainsFunc(append(slices.Clone(c.chips), s.object), func(o object) bool { return o.Text("Status", "State") == "Starting" })
	}
	return v, nil
}

// hasRAID reports whether a controller with drives can build volumes, or has some.
func (v raidView) hasRAID() bool {
	return slices.ContainsFunc(v.controllers, func(c controller) bool { return c.builds() && len(c.drives) > 0 || len(c.volumes) > 0 })
}

func (v raidView) find(id string) (controller, bool) {
	if i := slices.IndexFunc(v.controllers, func(c controller) bool { return c.Text("Id") == id }); i >= 0 {
		return v.controllers[i], true
	}
	return controller{}, false
}

func (m *machine) readController(s storage) (c controller, err error) {
	c.storage = s
	if c.chips, err = m.members(s.Link("Controllers")); err != nil {
		return c, err
	}
	c.chips = append(c.chips, s.Objects("StorageControllers")...)
	for _, chip := range c.chips {
		c.published = c.published || chip["SupportedRAIDTypes"] != nil
		c.raidTypes = append(c.raidTypes, chip.Texts("SupportedRAIDTypes")...)
	}
	c.raidTypes = slices.DeleteFunc(c.raidTypes, func(t string) bool { return t == "None" })
	if c.collection, err = m.get(s.Link("Volumes")); absent(err) && len(c.raidTypes) == 0 { // a RAID controller's volumes must be seen
		c.published = true
		return c, nil
	} else if err != nil {
		return c, err
	}
	if !c.published {
		abilities := append(c.collection.Objects("@Redfish.CollectionCapabilities", "Capabilities"), nil)[0]
		o, _ := m.optional(abilities.Link("CapabilitiesObject")) // without it, the levels stay unknown
		c.raidTypes = allowed(o, "RAIDType")
		c.published = c.raidTypes != nil
	}
	c.volumes, err = m.members(s.Link("Volumes"))
	c.volumes = slices.DeleteFunc(c.volumes, func(v object) bool { return !c.isRAID(v) })
	return c, err
}

// builds reports whether volumes may be created here.
func (c controller) builds() bool { return len(c.raidTypes) > 0 || !c.published && len(c.chips) > 0 }

// isRAID tells a logical disk from a drive that is passed through and from an NVMe namespace, which are volumes too.
func (c controller) isRAID(volume object) bool {
	switch kind, drives := volume.Text("VolumeType"), len(c.drivesOf(volume)); {
	case volume.Text("Status", "State") == "Absent":
		return false
	case volume.Text("RAIDType") != "":
		return strings.HasPrefix(volume.Text("RAIDType"), "RAID")
	case kind == "RawDevice", volume.Object("NVMeNamespaceProperties") != nil:
		return false
	case kind == "NonRedundant":
		return drives > 1 || len(c.raidTypes) > 0
	default:
		return kind != "" || drives > 1 || drives == 0 && len(c.raidTypes) > 0
	}
}

// raidType returns a volume's level, "" if the BMC does not say.
func raidType(volume object) string {
	return cmp.Or(volume.Text("RAIDType"), volumeTypes[volume.Text("VolumeType")])
}

// drivesOf returns the ids of a volume's drives. Either side may have the link.
func (c controller) drivesOf(volume object) (ids []string) {
	for _, d := range c.drives {
		if slices.Contains(volume.Links("Links", "Drives"), d.Link()) || slices.Contains(d.Links("Links", "Volumes"), volume.Link()) {
			ids = append(ids, d.Text("Id"))
		}
	}
	return ids
}

// applyTime says when the controller applies changes: "Immediate", "OnReset", or "" if it does not say.
func (c controller) applyTime() string {
	for _, when := range []string{"Immediate", "OnReset"} {
		if slices.Contains(c.collection.Texts("@Redfish.OperationApplyTimeSupport", "SupportedValues"), when) {
			return when
		}
	}
	return ""
}

func capacity(o object) int64 { n, _ := o.Number("CapacityBytes"); return int64(min(max(n, 0), 1<<60)) }

// disks returns the sound drives for the planner. With keep, those of existing volumes are taken, and all if a volume names none.
func (c controller) disks(keep bool) (disks []physicalDisk) {
	for _, d := range c.drives {
		if !c.builds() || d.Text("Status", "Health") == "Critical" || d.Text("Status", "State") == "UnavailableOffline" {
			continue
		}
		disks = append(disks, physicalDisk{
			controller: c.Text("Id"), id: d.Text("Id"), raidTypes: c.raidTypes, size: capacity(d), free: capacity(d),
			media: strings.ToLower(d.Text("MediaType")), protocol: strings.ToLower(d.Text("Protocol")),
			spare:     cmp.Or(d.Text("HotspareType"), "None") != "None",
			exclusive: keep && slices.ContainsFunc(c.volumes, func(v object) bool { return permits(c.drivesOf(v), d.Text("Id")) }),
		})
	}
	return disks
}
