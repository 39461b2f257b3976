// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"regexp"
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

// driveName matches the name of an entry for a drive. An entry that is named after an operating system exists only with UEFI.
var driveName = regexp.MustCompile(`(?i)sata|scsi|nvme|raid|ssd|hdd|disk|drive|\b(sas|ahci|ide|p\d+)\b`)

// modeOfMenu returns the mode that a boot menu proves, "" if it proves none. Both modes have the built-in shell, and a machine with
// UEFI network entries may still boot its drive the legacy way.
func modeOfMenu(options []object) string {
	var hasUEFI, hasUnclearDrive bool
	for _, o := range options {
		path := o.Text("UefiDevicePath")
		name := words(o.Text("DisplayName"))
		switch {
		case strings.Contains(path, "BBS(") || slices.Contains(name, "legacy"):
			return "Legacy"
		case path != "" || slices.Contains(name, "uefi"):
			hasUEFI = hasUEFI || targetOfOption(o) != ""
		case driveName.MatchString(o.Text("DisplayName")):
			hasUnclearDrive = true
		}
	}

	if hasUEFI && !hasUnclearDrive {
		return "UEFI"
	}
	return ""
}
