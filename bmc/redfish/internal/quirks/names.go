// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package quirks

import (
	"slices"

	"ferrite/bmc/redfish/resource"
)

// otherNames are what some BMCs call a reset type or a boot target. None does more to a machine than the usual one.
var otherNames = []struct {
	usual, other string
	beside       string // the other name has this meaning only in a list with this value; "" = always
	source       string
}{
	{usual: "On", other: "ForceOn", source: "DMTF, the schema Resource"},
	{usual: "GracefulShutdown", other: "Off", beside: "ForceOff", source: "Cray's hms-power-control, transitions.go"},
	{usual: "Cd", other: "UsbCd", source: "sushy, system/system.py"},
	{usual: "Cd", other: "CD/DVD", source: "redfish_ctl, the recorded Supermicro X10"},
}

// Names returns the names of a value that a BMC's list allows, the usual one first. An empty list rules nothing out.
func Names(usual string, allowed []string) []string {
	names := []string{usual}
	for _, n := range otherNames {
		if n.usual == usual && (n.beside == "" || slices.Contains(allowed, n.beside)) {
			names = append(names, n.other)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return !resource.Permits(allowed, name) })
}

// modeAttributes are the BIOS attributes that state the boot mode, as UEFI or Legacy in any case.
var modeAttributes = []struct{ vendor, name, source string }{
	{vendor: "gigabyte", name: "FBO001", source: "Cray's csm-redfish-interface-emulator, the recorded H262-Z63"},
}

// ModeAttribute returns that attribute for the words of a vendor's name, "" if none is known.
func ModeAttribute(vendor []string) string {
	for _, a := range modeAttributes {
		if slices.Contains(vendor, a.vendor) {
			return a.name
		}
	}
	return ""
}
