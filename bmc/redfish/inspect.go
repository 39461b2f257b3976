// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"math"
	"net"
	"slices"
	"strings"

	"ferrite/node"
)

const minRootDisk = 4 * gibibyte

// architectures go by InstructionSet, or else by ProcessorArchitecture.
var architectures = map[string]string{
	"x86-64": "x86_64", "x86": "i686", "IA-64": "ia64", "ARM-A32": "arm", "ARM-A64": "aarch64", "MIPS32": "mips", "MIPS64": "mips64",
	"PowerISA": "ppc64le", "RV64": "riscv64", "family x86": "x86_64", "family ARM": "aarch64",
}

// pick copies properties under the inventory's names; pairs are like "name=Id size=CapacityBytes".
func pick(o object, pairs string) map[string]any {
	out := map[string]any{}
	for pair := range strings.FieldsSeq(pairs) {
		name, property, _ := strings.Cut(pair, "=")
		if n, ok := o.Number(property); ok {
			out[name] = n
		} else if s := o.Text(property); s != "" {
			out[name] = s
		}
	}
	return out
}

func pickEach(all []object, pairs string) []any {
	out := []any{}
	for _, o := range all {
		out = append(out, pick(o, pairs))
	}
	return out
}

// inspect reads the inventory from the BMC (spec redfish-driver.md section 10).
func (m *machine) inspect(object) (*node.Learned, error) {
	x := &node.Inspection{Properties: map[string]any{}, Inventory: map[string]any{}, PluginData: map[string]any{}}
	for _, read := range []func(*node.Inspection) error{m.inspectSystem, m.inspectProcessors, m.inspectDisks, m.inspectInterfaces} {
		if err := read(x); err != nil {
			return nil, err
		}
	}
	m.inspectExtras(x)
	m.inspectDellSwitches(x)
	missing := slices.DeleteFunc([]string{"memory_mb", "cpu_arch"}, func(key string) bool { return x.Properties[key] != nil || m.node.Properties[key] != nil })
	if len(missing) > 0 {
		return nil, m.invalid("Failed to inspect hardware. Reason: Failed to discover the following properties: %s on node %s", strings.Join(missing, ", "), m.node.UUID)
	}
	return &node.Learned{Inspection: x}, nil
}

func (m *machine) inspectSystem(x *node.Inspection) error {
	if gib, _ := m.system.Number("MemorySummary", "TotalSystemMemoryGiB"); gib > 0 && gib < gibibyte {
		x.Properties["memory_mb"] = math.Round(gib * 1024)
		x.Inventory["memory"] = map[string]any{"physical_mb": x.Properties["memory_mb"]}
	}
	pairs := "product_name=Model serial_number=SerialNumber manufacturer=Manufacturer system_uuid=UUID"
	if m.node.Interfaces["inspect"] == idrac {
		pairs += " serial_number=SKU" // the service tag
	}
	x.Inventory["system_vendor"] = pick(m.system, pairs)
	mode, err := m.bootMode()
	if mode != "" {
		x.Inventory["boot"] = map[string]any{"current_boot_mode": mode}
		if !strings.Contains(text(m.node.Properties["capabilities"]), "boot_mode:") {
			x.Capabilities = map[string]string{"boot_mode": mode}
		}
	}
	return err
}

func (m *machine) inspectProcessors(x *node.Inspection) error {
	all, err := m.members(m.system.Link("Processors"))
	all = slices.DeleteFunc(all, func(p object) bool {
		return cmp.Or(p.Text("ProcessorType"), "CPU") != "CPU" || p.Text("Status", "State") == "Absent"
	})
	if len(all) == 0 {
		return err
	}
	cpu, threads := pick(all[0], "model_name=Model frequency=MaxSpeedMHz"), 0.0
	for _, p := range all {
		n, _ := p.Number("TotalThreads")
		threads += min(max(n, 0), 1<<20)
	}
	if arch := cmp.Or(architectures[all[0].Text("InstructionSet")], architectures["family "+all[0].Text("ProcessorArchitecture")]); arch != "" {
		cpu["architecture"], x.Properties["cpu_arch"] = arch, arch
	}
	cpu["count"], x.Inventory["cpu"] = threads, cpu
	return nil
}

// inspectDisks takes the smallest of each controller's first usable volume, or else drive, for the root disk.
func (m *machine) inspectDisks(x *node.Inspection) error {
	all, err := m.storage()
	disks, controllers, root := []any{}, []any{}, int64(0)
	for _, s := range all {
		volumes, err := m.members(s.Link("Volumes"))
		if err != nil {
			return err
		}
		usable := slices.DeleteFunc(append(volumes, s.drives...), func(o object) bool { return capacity(o) < minRootDisk })
		if len(usable) > 0 && (root == 0 || capacity(usable[0]) < root) {
			root = capacity(usable[0])
		}
		c := pick(s.object, "id=Id name=Name")
		c["storage_controllers"] = pickEach(s.Objects("StorageControllers"), "member_id=MemberId name=Name")
		c["drives"] = pickEach(s.drives, "id=Id name=Name size=CapacityBytes media_type=MediaType protocol=Protocol model=Model serial_number=SerialNumber")
		disks, controllers = append(disks, pickEach(s.drives, "name=Name size=CapacityBytes")...), append(controllers, c)
	}
	x.Inventory["disks"], x.Inventory["storage_controllers"] = disks, controllers
	x.Properties["local_gb"] = float64(max(root/gibibyte-1, 0))
	return err
}

func (m *machine) inspectInterfaces(x *node.Inspection) error {
	all, err := m.members(m.system.Link("EthernetInterfaces"))
	interfaces, pxe := []any{}, m.dellPXEInterfaces()
	for _, o := range all {
		mac, _ := net.ParseMAC(cmp.Or(o.Text("MACAddress"), o.Text("PermanentMACAddress")))
		if len(mac) != 6 || [6]byte(mac) == [6]byte{} {
			continue
		}
		interfaces = append(interfaces, node.With(pick(o, "name=Id speed_mbps=SpeedMbps"), "mac_address", mac.String()))
		if state := o.Text("Status", "State"); state != "Disabled" && state != "Absent" {
			x.NICs = append(x.NICs, node.NIC{Address: mac.String(), PXE: permits(pxe, o.Text("Id"))})
		}
	}
	x.Inventory["interfaces"] = interfaces
	return err
}

// inspectExtras adds PCI devices and LLDP neighbours. Failures are ignored, because many BMCs have them only while the machine is on.
func (m *machine) inspectExtras(x *node.Inspection) {
	var functions []object
	devices, _ := m.all(m.system.Links("PCIeDevices"))
	for _, d := range devices {
		more, _ := m.members(d.Link("PCIeFunctions"))
		functions = append(functions, more...)
	}
	x.Inventory["pci_devices"] = pickEach(functions,
		"class=ClassCode product_id=DeviceId vendor_id=VendorId subsystem_id=SubsystemId subsystem_vendor_id=SubsystemVendorId revision=RevisionId")
	neighbours := map[string]any{}
	adapters, _ := m.adapters()
	for _, a := range adapters {
		ports, _ := m.members(a.Link("Ports"))
		for _, p := range ports {
			lldp := pick(p.Object("Ethernet", "LLDPReceive"),
				"switch_chassis_id=ChassisId switch_port_id=PortId switch_system_name=SystemName switch_system_description=SystemDescription switch_vlan_id=ManagementVlanId")
			if len(lldp) > 0 {
				neighbours[p.Text("Id")], x.PluginData["parsed_lldp"] = lldp, neighbours
			}
		}
	}
}
