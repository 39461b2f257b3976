// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raid

import (
	"cmp"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
)

type object = resource.Object

// Controller is a storage subsystem that has a collection of volumes.
type Controller struct {
	resource.Storage
	collection object   // of the volumes
	chips      []object // its controllers in the narrow sense; none for drives on the processor's own lanes
	raidTypes  []string
	published  bool     // raidTypes is what the BMC says, even if it is empty
	Volumes    []object // those of a RAID level
}

// volumeTypes are the RAID levels of the older schema.
var volumeTypes = map[string]string{
	"NonRedundant": "RAID0", "Mirrored": "RAID1", "StripedWithParity": "RAID5", "SpannedMirrors": "RAID10", "SpannedStripesWithParity": "RAID50",
}

// View is what a BMC shows of a machine's storage. Much of it may be missing while the machine is off or starts.
type View struct {
	Subsystems  int
	Controllers []Controller
	Starting    bool // the BMC says that it is not complete yet
}

// earlyBoot are the states of BootProgress in which the firmware has not yet started the controllers.
var earlyBoot = []string{
	"PrimaryProcessorInitializationStarted", "BusInitializationStarted", "MemoryInitializationStarted", "SecondaryProcessorInitializationStarted",
	"PCIResourceConfigStarted",
}

func discovery(system object) string {
	return system.Text("Oem", "Hpe", "DeviceDiscoveryComplete", "DeviceDiscovery")
}

// Booted reports whether a system says that its firmware has found all devices.
func Booted(system object) bool {
	return discovery(system) == "vMainDeviceDiscoveryComplete" ||
		slices.Contains([]string{"SystemHardwareInitializationComplete", "SetupEntered", "OSBootStarted", "OSRunning"}, system.Text("BootProgress", "LastState"))
}

// Read reads the storage of a system, whose firmware is known to have booted or not.
func Read(r resource.Reader, system object, booted bool) (v View, _ error) {
	found, err := r.Storage(system)
	if err != nil {
		return v, err
	}
	v.Subsystems = len(found)
	v.Starting = system.Text("PowerState") == "PoweringOn" ||
		!booted && (discovery(system) != "" || slices.Contains(earlyBoot, system.Text("BootProgress", "LastState")))
	for _, s := range found {
		if s.Link("Volumes") == "" {
			continue
		}
		c, err := readController(r, s)
		if err != nil {
			return v, err
		}
		v.Controllers = append(v.Controllers, c)
		v.Starting = v.Starting || slices.ContainsFunc(append(slices.Clone(c.chips), s.Properties), func(o object) bool { return o.Text("Status", "State") == "Starting" })
	}
	return v, nil
}

// HasRAID reports whether a controller with drives can build volumes, or has some.
func (v View) HasRAID() bool {
	return slices.ContainsFunc(v.Controllers, func(c Controller) bool { return c.Builds() && len(c.Drives) > 0 || len(c.Volumes) > 0 })
}

// Find returns the controller with an id.
func (v View) Find(id string) (Controller, bool) {
	if i := slices.IndexFunc(v.Controllers, func(c Controller) bool { return c.Text("Id") == id }); i >= 0 {
		return v.Controllers[i], true
	}
	return Controller{}, false
}

func readController(r resource.Reader, s resource.Storage) (c Controller, err error) {
	c.Storage = s
	if c.chips, err = r.Members(s.Link("Controllers")); err != nil {
		return c, err
	}
	c.chips = append(c.chips, s.Objects("StorageControllers")...)
	for _, chip := range c.chips {
		c.published = c.published || chip["SupportedRAIDTypes"] != nil
		c.raidTypes = append(c.raidTypes, chip.Texts("SupportedRAIDTypes")...)
	}
	c.raidTypes = slices.DeleteFunc(c.raidTypes, func(t string) bool { return t == "None" })
	if c.collection, err = r.Get(s.Link("Volumes")); resource.Absent(err) && len(c.raidTypes) == 0 { // a RAID controller's volumes must be seen
		c.published = true
		return c, nil
	} else if err != nil {
		return c, err
	}
	if !c.published {
		abilities := append(c.collection.Objects("@Redfish.CollectionCapabilities", "Capabilities"), nil)[0]
		o, _ := r.Optional(abilities.Link("CapabilitiesObject")) // without it, the levels stay unknown
		c.raidTypes = o.Allowed("RAIDType")
		c.published = c.raidTypes != nil
	}
	c.Volumes, err = r.Members(s.Link("Volumes"))
	c.Volumes = slices.DeleteFunc(c.Volumes, func(v object) bool { return !c.isRAID(v) })
	return c, err
}

// Builds reports whether volumes may be created here.
func (c Controller) Builds() bool { return len(c.raidTypes) > 0 || !c.published && len(c.chips) > 0 }

// isRAID tells a logical disk from a drive that is passed through and from an NVMe namespace, which are volumes too.
func (c Controller) isRAID(volume object) bool {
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
func (c Controller) drivesOf(volume object) (ids []string) {
	for _, d := range c.Drives {
		if slices.Contains(volume.Links("Links", "Drives"), d.Link()) || slices.Contains(d.Links("Links", "Volumes"), volume.Link()) {
			ids = append(ids, d.Text("Id"))
		}
	}
	return ids
}

// ApplyTime says when the controller applies changes: "Immediate", "OnReset", or "" if it does not say.
func (c Controller) ApplyTime() string {
	for _, when := range []string{"Immediate", "OnReset"} {
		if slices.Contains(c.collection.Texts("@Redfish.OperationApplyTimeSupport", "SupportedValues"), when) {
			return when
		}
	}
	return ""
}

// disks returns the sound drives for the planner. With keep, those of existing volumes are taken, and all if a volume names none.
func (c Controller) disks(keep bool) (disks []physicalDisk) {
	for _, d := range c.Drives {
		if !c.Builds() || d.Text("Status", "Health") == "Critical" || d.Text("Status", "State") == "UnavailableOffline" {
			continue
		}
		disks = append(disks, physicalDisk{
			controller: c.Text("Id"), id: d.Text("Id"), raidTypes: c.raidTypes, size: d.Capacity(), free: d.Capacity(),
			media: strings.ToLower(d.Text("MediaType")), protocol: strings.ToLower(d.Text("Protocol")),
			spare:     cmp.Or(d.Text("HotspareType"), "None") != "None",
			exclusive: keep && slices.ContainsFunc(c.Volumes, func(v object) bool { return resource.Permits(c.drivesOf(v), d.Text("Id")) }),
		})
	}
	return disks
}

// DrivesIn returns the IDs of the drives that have one of Dell's RAID states.
func (c Controller) DrivesIn(status string) (ids []any) {
	for _, d := range c.Drives {
		if d.Text("Oem", "Dell", "DellPhysicalDisk", "RaidStatus") == status {
			ids = append(ids, d.Text("Id"))
		}
	}
	return ids
}

// InHBAMode reports whether one of Dell's controllers passes all drives through.
func (c Controller) InHBAMode() bool {
	return len(c.chips) > 0 && strings.Contains(c.chips[0].Text("Oem", "Dell", "DellStorageController", "ControllerMode"), "HBA")
}

// SettingsPath returns where the mode of a controller in HBA mode is changed.
func (c Controller) SettingsPath() string {
	return cmp.Or(c.chips[0].Link("@Redfish.Settings", "SettingsObject"), c.chips[0].Link())
}
