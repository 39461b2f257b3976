// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"net/http"
	"slices"
	"time"
)

// This file has the faults in which an image takes effect late, or only after a reset.

const (
	slowBootTime   = 20 * time.Minute
	silentBootTime = 8 * time.Minute
	downloadTime   = 55 * time.Second
	shutdownTime   = 90 * time.Second
)

func resetRequired(action, kind string) object {
	return message("Base.1.15.ResetRequired", "A reset of type "+kind+" at "+action+" completes the update.", action, kind)
}

// installLate starts an update as the BMC's fault has it, and reports whether that is one of these. own says that it is for the BMC.
func (c *call) installLate(install func(), own bool) (a answer, started bool) {
	t := &task{writes: true}
	switch {
	case c.fault == OneImage && len(c.staging) > 0:
		return failure(http.StatusConflict, "Base.1.8.ResourceInUse", "An update waits for the next boot."), true
	case c.fault == AsksReboot:
		t.messages = []object{resetRequired(c.system+"/Actions/ComputerSystem.Reset", "PowerCycle")}
		t.apply = func() {
			t.state = intervention
			c.atBoot(func() { t.state = "Completed"; install() })
		}
	case c.fault == AsksDrain:
		t.messages = []object{resetRequired(c.chassis+"/Actions/Chassis.Reset", "PowerCycle")}
		t.apply = func() { t.state = intervention }
	case c.fault == NoTask:
		return c.installWithoutTask(install, own), true
	case c.fault == AsksRestart && own:
		t.messages = []object{message("Update.1.0.AwaitToActivate", "The image is not active yet."), resetRequired(c.manager+"/Actions/Manager.Reset", "GracefulRestart")}
		t.apply = func() { c.atRestart = install }
	case own:
		return a, false
	case c.fault == SlowBoot, c.fault == SilentBoot:
		inBoot := &task{writes: true, hidden: true, apply: install, takes: map[Fault]time.Duration{SlowBoot: slowBootTime, SilentBoot: silentBootTime}[c.fault]}
		t.messages = []object{message("iLO.2.24.SystemResetRequired", "The change takes effect at the next boot.")}
		t.apply = func() { c.after(-time.Second, func() { c.schedule(inBoot, true) }) } // not while the list of tasks is gone through
	case c.fault == SlowDownload:
		t.apply, t.id, t.state, t.target, t.downloads = install, c.newID(), "Pending", c.path, true
		c.tasks = append(last(c.tasks, 15), t)
		c.after(downloadTime, func() { t.downloads = false; c.atBoot(t.begin) })
		c.header.Set("Location", tasks+"/"+t.id)
		return answer{status: http.StatusAccepted}, true
	default:
		return c.installWhileOff(install)
	}
	return c.start(t, false), true
}

// installWithoutTask shows the state of the previous update for a moment, as a service does that has yet to notice the request.
func (c *call) installWithoutTask(install func(), own bool) answer {
	b := c.BMC
	t := &task{writes: true, hidden: true, apply: func() {
		if b.serviceState = "Complete"; own {
			install()
			b.serviceState = ""
			c.restartBMC()
		} else {
			b.atBoot(install)
		}
	}}
	b.after(time.Second, func() { b.serviceState = "Writing"; b.schedule(t, false) })
	return notice("Base.1.8.Success", "The request has succeeded.")
}

func (v *vendor) activationRoutes(r routes) {
	r.amend(root+"/UpdateService", func(c *call, o object) {
		if c.fault == NoTask {
			o["Oem"] = object{"Hpe": object{"State": cmp.Or(c.serviceState, "Idle")}}
		}
	})
}

// addBootProgress shows the boot that writes an image.
func (c *call) addBootProgress(system object) {
	if c.fault != SlowBoot {
		return
	}
	progress, post := "OSRunning", "FinishedPost"
	if slices.ContainsFunc(c.tasks, func(t *task) bool { return t.hidden && t.state == "Running" }) {
		progress, post = "MemoryInitializationStarted", "InPost"
	}
	if c.name == "hpe" {
		system["Oem"] = object{"Hpe": object{"PostState": post}}
	} else {
		system["BootProgress"] = object{"LastState": progress}
	}
}
