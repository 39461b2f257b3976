// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"slices"
)

// Faults of a system's power state and boot override.
const (
	Pauses          Fault = "pauses"
	BrokenBaseboard Fault = "broken-baseboard"
	RestsAtLegacy   Fault = "rests-at-legacy"
	ShowsBootNext   Fault = "shows-boot-next"
	MovedBoot       Fault = "moved-boot"
	NoForceOff      Fault = "no-force-off"
	NoStart         Fault = "no-start"
	RefusesRestart  Fault = "refuses-restart"
	BootNotNow      Fault = "boot-not-now"
)

var unlistedResets = map[Fault][]string{NoForceOff: {"ForceOff"}, NoStart: {"On", "ForceOn", "GracefulRestart"}}

func (c *call) resetTypes() []string {
	return slices.DeleteFunc(slices.Clone(c.resets), func(kind string) bool {
		return slices.Contains(unlistedResets[c.fault], kind)
	})
}

func (v *vendor) oddSystemRoutes(r routes) {
	options := v.system + "/BootOptions"
	r.static(options, collection(options+"/1"))
	r.static(options+"/1", object{"BootOptionReference": "Boot0001", "DisplayName": "UEFI PXE IPv4"})

	showBoot := func(c *call, o object) {
		boot, _ := o["Boot"].(object)
		switch {
		case c.fault == MovedBoot:
			delete(o, "@Redfish.Settings")
		case c.fault == RestsAtLegacy && boot[keyEnabled] == "Disabled":
			boot["BootOptions"] = link(options)
			if boot[keyMode] != nil {
				boot[keyMode] = "Legacy"
			}
		case c.fault == ShowsBootNext && boot[keyTarget] == "Pxe":
			boot["BootOptions"] = link(options)
			boot[keyTarget] = "UefiBootNext"
			boot["BootNext"] = "Boot0001"
		}
	}
	r.amend(v.system, showBoot)
	if v.bootInSettings {
		r.amend(v.bootSettings, showBoot)
	}

	if sound := r[baseboard][http.MethodGet]; sound != nil {
		r.get(baseboard, func(c *call) answer {
			if c.fault == BrokenBaseboard {
				return failure(http.StatusInternalServerError, "Base.1.8.InternalError", "The baseboard does not answer.")
			}
			return sound(c)
		})
	}
}

// switchPaused handles the power commands that pause a machine or leave it so, and reports whether it has.
func (c *call) switchPaused(command string) bool {
	switch {
	case command == "reset" && c.transition == "Paused":
		c.transition = ""
		return false
	case c.fault != Pauses || !c.machine.Power():
		return false
	case command == "power off" || command == "soft off":
		c.transition = "Paused"
	}
	return c.transition == "Paused"
}
