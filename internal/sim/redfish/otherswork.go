// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"net/netip"
)

// Faults that show the work of another client.
const (
	SystemUpdating Fault = "system-updating"
	AMIFlashing    Fault = "ami-flashing"
	ForbiddenTask  Fault = "forbidden-task"
	ShowsRestart   Fault = "shows-restart"
)

func (v *vendor) othersWorkRoutes(r routes) {
	r.amend(root+"/UpdateService", func(c *call, o object) {
		if c.fault == AMIFlashing {
			progress := object{"UpdateStatus": "Flashing", "UpdateTarget": "BIOS"}
			o["Oem"] = object{"AMIUpdateService": object{"UpdateInformation": progress}}
		}
	})

	sound := r[tasks+"/*"][http.MethodGet]
	r.get(tasks+"/*", func(c *call) answer {
		if c.fault == ForbiddenTask && c.id == "private" {
			return failure(http.StatusForbidden, "Base.1.8.InsufficientPrivilege", "The task is another user's.")
		}
		return sound(c)
	})
}

// restartVisibly shows PoweringOff, then Off, and then On.
func (c *call) restartVisibly(from netip.AddrPort) {
	c.transition = "PoweringOff"
	c.after(transitionTime, func() { c.transition = "" })
	c.restartThroughOff(from)
}
