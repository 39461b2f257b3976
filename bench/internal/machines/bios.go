// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machines

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	"ferrite/node"
)

// BIOSSettings is the number of a machine's BIOS settings.
const BIOSSettings = 400

var (
	biosAreas = strings.Fields(`Proc Mem Numa Pcie Slot1 Slot2 Slot3 Slot4 Sata Nvme Usb Serial Tpm Uefi PxeDev1 PxeDev2 HttpDev1 Iscsi
		Power Thermal Upi Dcu Video EmbNic1 IntRaid Sgx Acpi Watchdog`)
	biosAspects = strings.Fields(`Enable Mode Policy LinkSpeed Prefetcher Bifurcation Virtualization Interleave Timeout RetryCount VlanId
		Protocol Frequency TurboLimit CStates Scrubbing ErrorThreshold Redirection BootOrder Label Address Version Aspm Hotplug OptionRom
		Refresh Training Encryption`)
	biosChoices = [][]string{
		{"Enabled", "Disabled"},
		{"Enabled", "Disabled"},
		{"On", "Off", "Auto"},
		{"MaxPerformance", "Balanced", "PowerSaving", "OsControlled", "Custom"},
		{"Auto", "Gen1", "Gen2", "Gen3", "Gen4", "Gen5"},
		{"PlatformDefault", "x16", "x8x8", "x4x4x8", "x8x4x4", "x4x4x4x4"},
		{"Standard", "Extended", "Disabled"},
	}
)

// registry is the model's settings with their defaults.
var registry = sync.OnceValue(func() []node.BIOSSetting {
	m := newMachine(0, "registry")
	all := make([]node.BIOSSetting, BIOSSettings)
	for i, k := range m.Perm(len(biosAreas) * len(biosAspects))[:BIOSSettings] {
		s := node.BIOSSetting{
			Name: biosAreas[k/len(biosAspects)] + biosAspects[k%len(biosAspects)], ReadOnly: new(m.IntN(5) == 0), Reset: new(m.IntN(8) > 0), Unique: new(false),
		}
		switch i % 10 {
		case 0:
			s.Type, s.Shortest, s.Longest, s.Unique = "String", new(0), new(16<<m.IntN(4)), new(i%40 == 0)
			s.Value = m.serial(8)
		case 1:
			s.Type, s.Lower, s.Upper = "Integer", new(0), new(15+m.IntN(4080))
			s.Value = strconv.Itoa(m.IntN(*s.Upper))
		default:
			s.Type, s.Allowed = "Enumeration", biosChoices[m.IntN(len(biosChoices))]
			s.Value = m.oneOf(s.Allowed...)
		}
		all[i] = s
	}
	return all
})

// BIOS returns a machine's settings with their registry. Machines differ in their unique settings and in a twentieth of the choices. The
// settings share their registry fields: do not write to those.
func BIOS(index int) []node.BIOSSetting {
	m, all := newMachine(index, "bios"), slices.Clone(registry())
	for i := range all {
		if s := &all[i]; *s.Unique {
			s.Value = m.serial(12)
		} else if s.Allowed != nil && m.IntN(20) == 0 {
			s.Value = m.oneOf(s.Allowed...)
		}
	}
	return all
}
