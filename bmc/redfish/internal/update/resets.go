// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// Asks are the resets that a task names.
type Asks struct {
	Reboot      bool
	Restart     bool
	RestartType string
	Other       string // describes a reset of anything else
}

// drainsPower is the ResetType that also takes the standby power, which switching the machine off and on does not.
const drainsPower = "FullPowerCycle"

// asks sorts the resets that a task names by what they reset. One that names nothing is a reset of the updated component.
func (b BMC) asks(t *node.BMCTask, s tasks.Observation) (a Asks) {
	resets := s.Resets()
	if resets == nil && s.AwaitsReset() {
		resets = []tasks.Reset{{}}
	}
	for _, r := range resets {
		owner, _, _ := strings.Cut(resource.Path(r.URI), "/Actions/")
		isOwner := func(path string) bool { return resource.SamePath(path, owner) }
		switch {
		case owner == "" && !r.Machine && t.Component == "bmc":
			a.Restart = true
		case owner == "", isOwner(b.System.Link()) && r.Type != drainsPower:
			a.Reboot = true
		case slices.ContainsFunc(b.Managers, isOwner):
			a.Restart, a.RestartType = true, resource.Clip(r.Type)
		default:
			a.Other = resource.Clip(fmt.Sprintf("%s at %s", cmp.Or(r.Type, "a reset"), resource.Path(r.URI)))
		}
	}
	return a
}

// noteAsks keeps what the BMC has asked for, because the task may be gone before it is done.
func noteAsks(t *node.BMCTask, a Asks) {
	t.AsksReboot, t.AsksRestart = t.AsksReboot || a.Reboot, t.AsksRestart || a.Restart
	t.RestartType, t.AsksOther = cmp.Or(t.RestartType, a.RestartType), cmp.Or(t.AsksOther, a.Other)
}

func asksReset(t *node.BMCTask) bool { return t.AsksReboot || t.AsksRestart || t.AsksOther != "" }

// mayReboot reports whether the request's plan has allowed a reboot for a task.
func mayReboot(t *node.BMCTask) bool { return t.Component != "bmc" || t.MayReboot }

// reset returns the reset that is asked for, allowed and not yet done, and notes it in the task; Wait = there is none.
func (r Rules) reset(t *node.BMCTask) Action {
	mayAddReboot := t.Component == "bmc" && t.MayReboot // every other update has had its reboot
	switch {
	case t.AsksRestart && t.Restarted.IsZero():
		t.Restarted, t.Staged = r.Now, false
		return Restart
	case t.AsksReboot && t.Booted.IsZero() && mayAddReboot:
		t.InBoot = true
		return Reboot
	default:
		return Wait
	}
}

// refusedReset names a reset that the BMC asks for and that this update may not do, with the way forward; "" = there is none.
func refusedReset(t *node.BMCTask) string {
	switch {
	case t.AsksOther != "":
		return "The BMC asks for " + t.AsksOther + `, which Ferrite never does. Do that by hand when the machine may lose its power, then run "ferrite node firmware --refresh".`
	case t.AsksReboot && !mayReboot(t):
		return `The BMC asks for a reboot of the machine, which the plan of a BMC update does not allow. Reboot it when that suits, then run "ferrite node firmware --refresh".`
	default:
		return ""
	}
}

// RestartType chooses the ResetType for a restart of a BMC: the wanted one, or else the gentlest that it allows.
func RestartType(manager, actionInfo object, wanted string) string {
	allowed := manager.Object("Actions", "#Manager.Reset").Allowed("ResetType")
	for _, p := range actionInfo.Objects("Parameters") {
		if allowed == nil && p.Text("Name") == "ResetType" {
			allowed = p.Texts("AllowableValues")
		}
	}
	restarts := []string{"GracefulRestart", "ForceRestart"} // any other type may leave the BMC off
	for _, kind := range append([]string{wanted}, restarts...) {
		if slices.Contains(restarts, kind) && resource.Permits(allowed, kind) {
			return kind
		}
	}
	return restarts[0]
}
