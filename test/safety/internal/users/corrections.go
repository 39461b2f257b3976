// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"net/http"
	"slices"
	"strings"

	"ferrite/test/safety/internal/timeline"
)

// This file makes the corrections that docs/guides/REPAIRS.md asks for. Each reports whether there was nothing left to correct.

func (t *technician) correct(u *user) bool {
	var n map[string]any
	if u.get(u.path(""), &n) != nil {
		return false
	}
	u.correctHints(n) // stale hints only make flows fail
	address, card := u.correctAddress(n), !t.pair.MovesCards() || u.correctPorts()
	if !address {
		t.read[u] = false
	}
	verified := !slices.Contains([]string{"enroll", "verifying"}, text(n, "provision_state"))
	return address && card && (verified || t.stops[u] != "")
}

func (u *user) correctAddress(n map[string]any) bool {
	key := "ipmi_address"
	if u.Redfish {
		key = "redfish_address"
	}
	address, _ := u.DriverInfo()[key].(string)
	if text(n, "driver_info/"+key) == address {
		return true
	}
	corrected := u.patch(timeline.Request{Text: "correct the BMC's address to " + address, Intent: timeline.Readdresses}, "driver_info/"+key, address)
	if !corrected {
		u.abortHold(n)
	}
	return false
}

// abortHold ends a held flow, which refuses changes and never ends by itself.
func (u *user) abortHold(n map[string]any) {
	if strings.HasSuffix(text(n, "provision_state"), " hold") {
		u.provision("abort", timeline.Interrupts, nil)
	}
}

// correctPorts deletes and creates, because the new address may still be that of the other node's port.
func (u *user) correctPorts() bool {
	var list struct {
		Ports []struct{ UUID, Address string }
	}
	if u.get(u.path("/ports"), &list) != nil {
		return false
	}
	own := u.Port(0)
	own["node_uuid"] = u.UUID()
	missing, stale := true, []string{}
	for _, p := range list.Ports {
		if p.Address == own["address"] {
			missing = false
		} else if p.Address != u.Port(1)["address"] {
			stale = append(stale, p.UUID)
		}
	}
	if !missing && len(stale) == 0 {
		return true
	}
	u.beginMaintenance(errand{})
	for _, port := range stale {
		u.ask(timeline.Request{Text: "delete the port of the old card"}, func() result { return u.send(http.MethodDelete, "/v1/ports/"+port, nil) })
	}
	if missing {
		u.ask(timeline.Request{Text: "create a port for the new card"}, func() result { return u.send(http.MethodPost, "/v1/ports", own) })
	}
	u.endMaintenance()
	return false
}

// correctHints names the new disks in place of those that were replaced.
func (u *user) correctHints(n map[string]any) {
	properties, _ := n["properties"].(map[string]any)
	if u.Removed(text(properties, "root_device/serial")) {
		u.patch(timeline.Request{Text: "name the new root disk"}, "properties/root_device", u.rootHints())
	}
	list, _ := properties["skip_block_devices"].([]any)
	for _, item := range list {
		if entry, _ := item.(map[string]any); u.Removed(text(entry, "serial")) || u.Removed(text(entry, "wwn")) {
			u.spare("serial", u.Disk(timeline.SparedDisk).Serial)
		}
	}
}

// accept names the serial number on the label of the node's own machine.
func (u *user) accept() {
	serial := u.Serial()
	r := timeline.Request{Text: "ferrite node accept --machine " + serial}
	accepted := u.ask(r, func() result { return u.run("node", "accept", u.UUID(), "--machine", serial) })

	var n map[string]any
	if !accepted && u.get(u.path(""), &n) == nil {
		u.abortHold(n)
	}
}

func (u *user) acceptIfStopped() {
	reason, _ := u.stop() // its callers try again
	if reason != "" {
		u.accept()
	}
}
