// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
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
	Manual     bool                // a person switches its machines, although its power interface reports success
	StandIns   map[string]string   // by kind: the name that leaves a real machine as it is, which Policy.Default avoids

	ForRepair     map[string]string // by kind: the default with prefer_console_and_rescue; it needs no driver_info of its own
	ConsoleAdvice string            // sentences on how a node gets a serial console; "" = it cannot have one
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

// Manual reports whether a person has to switch the machine of a node.
func (l HardwareTypeList) Manual(n *Node) bool {
	h, _ := l.Find(n.Driver)
	return h.Manual
}

// ConsoleAdvice says how a node gets a console.
func (l HardwareTypeList) ConsoleAdvice(n *Node) string {
	h, _ := l.Find(n.Driver)
	return cmp.Or(h.ConsoleAdvice, "Set the node's console_interface to another one.")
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

// Catalog is what a version's drivers declare.
type Catalog struct {
	Types HardwareTypeList
	Drivers
}

// Absent reports whether an interface name means "none", like Ironic's "no-raid".
func Absent(name string) bool { return name == "" || strings.HasPrefix(name, "no-") }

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
