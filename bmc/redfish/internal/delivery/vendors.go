// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package delivery

import (
	"slices"
	"strings"

	"ferrite/bmc/redfish/internal/quirks"
)

// Targets that stand for a resource of the machine.
const (
	ownEntry   = "{entry}" // the component's entry of the firmware inventory, if the BMC can update that
	ownManager = "{manager}"
	ownBIOS    = "{bios}"
	ownSystem  = "{system}"
)

const hgxChassis = "/redfish/v1/Chassis/HGX_Chassis_0"

// habit is how some BMCs want a component's image. The rows follow the requests of NVIDIA's libredfish and of bmclib, and sushy-tools' source.
type habit struct {
	words     string          // any of them is in the names of vendor or product; "" = all BMCs
	component string          // "" = all
	software  quirks.Software // "" = all

	targets    string         // of a multipart push: the first of these that the machine has; "" = the image says what it is for
	parameters map[string]any // of a multipart push
	ownPush    bool           // HttpPushUri expects a protocol of the vendor

	fetchTarget   string // of SimpleUpdate, which needs it and does not say so
	shutDownFirst bool   // the image is sent while the machine is off
}

func at(time string) map[string]any { return map[string]any{applyTime: time} }

// anywhereAt also has the empty list of targets that these vendors' BMCs are known to take.
func anywhereAt(time string) map[string]any {
	return map[string]any{applyTime: time, "Targets": []string{}}
}

// supermicro returns options without which these BMCs return to their factory settings.
func supermicro(part string, options map[string]any) map[string]any {
	return map[string]any{applyTime: "Immediate", "Oem": map[string]any{"Supermicro": map[string]any{part: options}}}
}

// ownHabits are those of the software that each brand writes for its BMCs. Both tables are searched from the top.
var ownHabits = []habit{
	{words: "sushy", component: "bios", fetchTarget: ownSystem},
	{words: "supermicro", component: "bios", targets: ownBIOS, parameters: supermicro("BIOS", map[string]any{
		"PreserveME": true, "PreserveNVRAM": true, "PreserveSMBIOS": true,
	})},
	{words: "supermicro", component: "bmc", targets: ownManager, parameters: supermicro("BMC", map[string]any{
		"PreserveCfg": true, "PreserveSdr": true, "PreserveSsl": true,
	})},
	{words: "supermicro", targets: ownEntry, parameters: at("Immediate")},
	{words: "dell", component: "bmc", parameters: anywhereAt("Immediate"), ownPush: true},
	{words: "dell", parameters: anywhereAt("OnReset"), ownPush: true}, // Immediate would reboot the machine
	{words: "hpe hp", ownPush: true},
	{words: "lenovo", parameters: anywhereAt("Immediate")},
}

// sharedHabits are those of software that many brands sell. Supermicro calls its GB300 "GB NVL".
var sharedHabits = []habit{
	{words: "gb200 gb300", component: "bios", targets: hgxChassis},
	{words: "nvl", software: quirks.OpenBMC, component: "bios", targets: hgxChassis},
	{words: "nvidia", component: "bios", targets: ownEntry}, // these are OpenBMCs too, but libredfish sends their images without a shutdown
	{software: quirks.OpenBMC, component: "bios", targets: ownEntry, shutDownFirst: true},
	{words: "ami", targets: ownEntry},
	{component: "bmc", targets: ownEntry + " " + ownManager, parameters: at("Immediate")}, // bmcweb's default waits for a reset that nothing asks for
	{targets: ownEntry},
}

// habitFor chooses by the BMC's software. On OpenBMC, a brand's own habits count only if the update service has its extensions.
func (b BMC) habitFor(component string) habit {
	authors := b.Vendor
	if b.Software == quirks.OpenBMC {
		authors = b.extensions()
	}
	if h, found := b.firstHabit(ownHabits, authors, component); found {
		return h
	}

	h, _ := b.firstHabit(sharedHabits, slices.Concat(b.Vendor, authors), component) // the last row fits all
	return h
}

func (b BMC) firstHabit(table []habit, names []string, component string) (habit, bool) {
	isName := func(word string) bool { return slices.Contains(names, word) }
	for _, h := range table {
		named := h.words == "" || slices.ContainsFunc(strings.Fields(h.words), isName)
		sameSoftware := h.software == "" || h.software == b.Software
		sameComponent := h.component == "" || h.component == component
		if named && sameSoftware && sameComponent {
			return h, true
		}
	}
	return habit{}, false
}

// extensions returns the vendors that have extended the update service, in lower case.
func (b BMC) extensions() (vendors []string) {
	for name := range b.Service.Object("Oem") {
		vendors = append(vendors, strings.ToLower(name))
	}
	for action := range b.Service.Object("Actions", "Oem") { // like #DellUpdateService.Install
		name, _, _ := strings.Cut(strings.TrimPrefix(action, "#"), "UpdateService")
		vendors = append(vendors, strings.ToLower(name))
	}
	return vendors
}
