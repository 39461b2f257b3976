// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"slices"
	"strings"
)

// bootOptions reads the entries of the machine's boot menu, once in a call.
func (m *machine) bootOptions() (_ []object, err error) {
	if m.options == nil {
		m.options, err = m.hasty().Members(m.system.Link("Boot", "BootOptions"))
	}
	return m.options, err
}

// bootOption returns the entry that a reference such as Boot0003 names, nil if it cannot be found.
func (m *machine) bootOption(reference string) object {
	if reference == "" {
		return nil
	}
	options, _ := m.bootOptions() // the caller then goes by the target's own name
	for _, o := range options {
		if strings.TrimPrefix(o.Text("BootOptionReference"), "Boot") == strings.TrimPrefix(reference, "Boot") {
			return o
		}
	}
	return nil
}

// optionKinds tell a boot option's device by a node of its UEFI path, or a word of its name. They are searched from the top.
var optionKinds = []struct{ pathNode, word, target string }{
	{"Uri(", "http", "UefiHttp"},
	{"CDROM(", "cd", "Cd"},
	{"HD(", "disk", "Hdd"},
	{"iSCSI(", "iscsi", "RemoteDrive"},
	{"MAC(", "pxe", "Pxe"},
}

// targetOfOption returns the boot target that an option belongs to, "" if that does not show.
func targetOfOption(option object) string {
	name := words(option.Text("DisplayName"))
	for _, kind := range optionKinds {
		if strings.Contains(option.Text("UefiDevicePath"), kind.pathNode) || slices.Contains(name, kind.word) {
			return kind.target
		}
	}
	return ""
}

// onlyUEFI reports whether a boot menu has a UEFI device and no legacy one. The built-in shell proves nothing, as both modes have it.
func onlyUEFI(options []object) (found bool) {
	for _, o := range options {
		path := o.Text("UefiDevicePath")
		name := words(o.Text("DisplayName"))
		if strings.Contains(path, "BBS(") || slices.Contains(name, "legacy") {
			return false
		}
		isUEFI := path != "" || slices.Contains(name, "uefi")
		found = found || isUEFI && targetOfOption(o) != ""
	}
	return found
}
