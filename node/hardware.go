// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"strings"
)

// InterfaceKinds are the kinds of driver interface, in the order of their names on the wire.
var InterfaceKinds = []string{
	"bios", "boot", "console", "deploy", "firmware", "inspect", "management", "network", "power", "raid", "rescue",
	"storage", "vendor",
}

// HardwareType is what one driver name stands for: which interfaces it supports, best first (spec flows.md section 4).
type HardwareType struct {
	Name       string
	Interfaces map[string][]string // kind -> supported names; the first enabled one is the default
	AnyEnabled bool                // accepts whatever the conductor has enabled (fake-hardware)
	Agent      map[string]string   // preferred defaults if the machine can boot an agent
}

// HardwareTypeList is the hardware types that a version knows.
type HardwareTypeList []HardwareType

// Find returns the hardware type of that name.
func (l HardwareTypeList) Find(name string) (HardwareType, bool) {
	if i := slices.IndexFunc(l, func(h HardwareType) bool { return h.Name == name }); i >= 0 {
		return l[i], true
	}
	return HardwareType{}, false
}

// Names returns the names of the types, in their order.
func (l HardwareTypeList) Names() (names []string) {
	for _, h := range l {
		names = append(names, h.Name)
	}
	return names
}

// Interfaces returns the sorted names of the interfaces of a kind that any of the types supports.
func (l HardwareTypeList) Interfaces(kind string) (names []string) {
	for _, h := range l {
		names = append(names, h.Interfaces[kind]...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// HardwareTypes are the hardware types that can be enabled. An ipmi node may use deploy interface "fake"
// (beyond Ironic's list), and has it as default where no ramdisk with an agent is named: nothing else could work there.
var HardwareTypes = HardwareTypeList{
	{Name: "ipmi", Agent: map[string]string{"deploy": "direct"}, Interfaces: map[string][]string{
		"bios": {"no-bios"}, "boot": {"ipxe", "pxe", "http-ipxe", "http", "fake"}, "console": {"no-console", "fake", "ipmitool-socat", "fake-graphical"},
		"deploy":   {"fake", "direct", "autodetect", "ramdisk", "ansible", "anaconda", "bootc", "custom-agent"},
		"firmware": {"no-firmware"}, "inspect": {"no-inspect", "agent"}, "management": {"ipmitool", "noop"},
		"network": {"noop", "flat", "neutron"}, "power": {"ipmitool"}, "raid": {"no-raid", "agent"},
		"rescue": {"no-rescue", "agent"}, "storage": {"noop", "cinder", "external"}, "vendor": {"ipmitool", "no-vendor"},
	}},
	{Name: "fake-hardware", AnyEnabled: true, Interfaces: map[string][]string{
		"bios": {"fake", "no-bios"}, "boot": {"fake", "ipxe", "pxe"}, "console": {"fake", "no-console"},
		"deploy": {"fake", "direct", "autodetect", "ramdisk"}, "firmware": {"fake", "no-firmware"},
		"inspect": {"fake", "no-inspect", "agent"}, "management": {"fake", "noop"}, "network": {"noop", "flat", "neutron"},
		"power": {"fake"}, "raid": {"fake", "no-raid", "agent"}, "rescue": {"fake", "no-rescue", "agent"},
		"storage": {"noop", "fake"}, "vendor": {"fake", "no-vendor"},
	}},
	redfishType("redfish", "redfish"),
	redfishType("idrac", "idrac-redfish", "redfish"),
}

// redfishType is a hardware type whose BMC is reached through the named interfaces. It boots and deploys as ipmi does.
func redfishType(name string, own ...string) HardwareType {
	or := func(others ...string) []string { return slices.Concat(own, others) }
	boot := []string{"ipxe", "pxe", "http-ipxe", "http"}
	for _, name := range own {
		boot = append(boot, name+"-virtual-media")
	}
	return HardwareType{Name: name, Agent: map[string]string{"deploy": "direct"}, Interfaces: map[string][]string{
		"power": own, "management": or("noop"),
		"bios": or("no-bios"), "firmware": {"redfish", "no-firmware"}, "inspect": or("agent", "no-inspect"), "raid": or("no-raid", "agent"), "vendor": or("no-vendor"),
		"boot":    append(boot, "redfish-https", "fake"),
		"console": {"no-console", "fake", "fake-graphical", "redfish-graphical", "ipmitool-socat"},
		"deploy":  {"fake", "direct", "autodetect", "ramdisk", "bootc", "custom-agent"}, "network": {"noop", "flat"},
		"rescue": {"no-rescue", "agent"}, "storage": {"noop", "cinder", "external"},
	}}
}

// EnabledInterfaces are enabled by default, by kind (Ironic's [DEFAULT]enabled_*_interfaces).
func EnabledInterfaces() map[string][]string {
	enabled := map[string][]string{
		"bios": {"no-bios", "fake"}, "boot": {"ipxe", "pxe", "http-ipxe", "http", "fake"},
		"console": {"no-console", "fake", "ipmitool-socat", "fake-graphical", "redfish-graphical"}, "deploy": {"fake", "direct", "autodetect", "ramdisk"},
		"firmware": {"no-firmware", "fake"}, "inspect": {"no-inspect", "agent", "fake"},
		"management": {"ipmitool", "noop", "fake"}, "network": {"noop", "flat"}, "power": {"ipmitool", "fake"},
		"raid": {"no-raid", "agent", "fake"}, "rescue": {"no-rescue", "agent", "fake"}, "storage": {"noop", "cinder", "fake"},
		"vendor": {"ipmitool", "no-vendor", "fake"},
	}
	enabled["firmware"] = append(enabled["firmware"], "redfish")
	for _, kind := range []string{"bios", "inspect", "management", "power", "raid", "vendor"} {
		enabled[kind] = append(enabled[kind], "redfish", "idrac-redfish")
	}
	enabled["boot"] = append(enabled["boot"], "redfish-virtual-media", "idrac-redfish-virtual-media")
	return enabled
}

// Catalog is what a version's drivers declare.
type Catalog struct {
	Types HardwareTypeList
	Drivers
}

// Absent reports whether an interface name means "none", like Ironic's "no-raid".
func Absent(name string) bool { return name == "" || strings.HasPrefix(name, "no-") }

// FindHardware returns the hardware type of that name.
func FindHardware(name string) (HardwareType, bool) {
	for _, h := range HardwareTypes {
		if h.Name == name {
			return h, true
		}
	}
	return HardwareType{}, false
}

// Supported lists the interfaces of a kind that a node of this hardware type may use, best first.
func (h HardwareType) Supported(kind string, enabled map[string][]string) []string {
	var out []string
	for _, name := range h.Interfaces[kind] {
		if slices.Contains(enabled[kind], name) {
			out = append(out, name)
		}
	}
	if h.AnyEnabled {
		for _, name := range enabled[kind] {
			if !slices.Contains(out, name) {
				out = append(out, name)
			}
		}
	}
	return out
}

// Default is the interface that a new node of this hardware type gets when it names none: the configured one where the type supports
// it, else the one that works through an agent if the machine can boot one, else the first supported one; "" = none. driverInfo is the
// node's, nil = the default for all nodes.
func (p *Policy) Default(h HardwareType, kind string, driverInfo map[string]any) string {
	s := h.Supported(kind, p.Enabled)
	if c := p.Defaults[kind]; c != "" && slices.Contains(s, c) {
		return c
	}
	boots := p.Ramdisk || str(driverInfo["deploy_iso"]) != "" || str(driverInfo["deploy_kernel"]) != "" && str(driverInfo["deploy_ramdisk"]) != ""
	if a := h.Agent[kind]; boots && slices.Contains(s, a) {
		return a
	}
	if len(s) == 0 {
		return ""
	}
	return s[0]
}
