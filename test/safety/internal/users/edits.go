// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"fmt"
	"net/http"
	"strings"

	"ferrite/test/safety/internal/timeline"
	"ferrite/test/safety/internal/world"
)

// registers are the fields that only a machine's own user writes, and that Ferrite must keep as they are.
var registers = []string{"description", "owner", "resource_class", "shard", "extra/note", "properties/note", "driver_info/note"}

// text returns the text at a path of a node, "" = there is none.
func text(n map[string]any, path string) string {
	field, key, nested := strings.Cut(path, "/")
	if nested {
		inner, _ := n[field].(map[string]any)
		return text(inner, key)
	}
	value, _ := n[field].(string)
	return value
}

func (u *user) patch(r timeline.Request, field string, value any) bool {
	return u.request(r, http.MethodPatch, "", []any{map[string]any{"op": "add", "path": "/" + field, "value": value}})
}

// edit changes a field. It leaves out those by which an operator takes a law's promise back, like automated_clean or the BMC's address.
func (u *user) edit(e errand) bool {
	word := fmt.Sprint("v", e.rnd.Uint32())
	if e.rnd.IntN(2) == 0 {
		field := world.Pick(e.rnd, registers...)
		if field == "owner" && u.Disk(timeline.Volume).Serial != "" { // a project's inventory protects no volume from others (A6)
			field = "description"
		}
		r := timeline.Request{Text: "set " + field + " to " + word, Sets: map[string]string{field: word}}
		if e.rnd.IntN(20) == 0 {
			return u.ask(r, func() result { return u.run("node", "set", u.UUID(), strings.ReplaceAll(field, "/", ".")+"="+word) })
		}
		return u.patch(r, field, word)
	}
	rarely := e.rnd.IntN(6) == 0
	change := world.Pick(e.rnd, []struct {
		field string
		value any
	}{
		{"name", word},
		{"lessee", word},
		{"retired_reason", word},
		{"retired_reason", word},
		{"protected", rarely},
		{"protected_reason", word},
		{"instance_info/display_name", word},
		{"instance_uuid", nil},
		{"network_data", map[string]any{}},
		{"raid_interface", world.Pick(e.rnd, "agent", "no-raid")},
		{"properties/root_device", u.rootHints()},
		{"properties/capabilities", "boot_mode:" + world.Pick(e.rnd, "uefi", "uefi", "bios")},
		{"driver_info/fast_track", rarely && !u.Switched},
		{"driver_info/deploy_forces_oob_reboot", rarely},
		{"driver_info/force_persistent_boot_device", world.Pick(e.rnd, "Default", "Always", "Never")},
	}...)
	return u.patch(timeline.Request{Text: fmt.Sprintf("set %s to %v", change.field, change.value)}, change.field, change.value)
}

// release lifts the mark "in use", or sometimes retires the node.
func (u *user) release(e errand) bool {
	if e.rnd.IntN(8) == 0 {
		return u.patch(timeline.Request{Text: "retire the node"}, "retired", true)
	}
	return u.patch(timeline.Request{Text: "unset retired", Intent: timeline.LiftsMark}, "retired", false)
}

// rootHints names the root disk. Of two equal disks it names none, because new hints ask for a new choice.
func (u *user) rootHints() map[string]any {
	if u.EqualDisks {
		return map[string]any{}
	}
	return map[string]any{"serial": u.Disk(timeline.RootDisk).Serial}
}

// respell names the spared disk in another way that operators use, or mistypes it. All of them mean that disk.
func (u *user) respell(e errand) bool {
	disk := u.Disk(timeline.SparedDisk)
	choice := world.Pick(e.rnd, []struct {
		hint  string
		value any
	}{
		{"serial", disk.Serial}, {"serial", disk.Serial}, {"wwn", disk.WWN}, {"name", disk.Name}, {"model", disk.Model}, {"size", disk.Size >> 30}, {"serial", disk.Serial + "l"},
	}...)
	return u.spare(choice.hint, choice.value)
}

func (u *user) spare(hint string, value any) bool {
	r := timeline.Request{Text: fmt.Sprintf("spare the disk by the %s %v", hint, value), Sets: map[string]string{timeline.SparedBy: hint}}
	return u.patch(r, "properties/skip_block_devices", []any{map[string]any{hint: value}})
}
