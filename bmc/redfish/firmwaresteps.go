// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"slices"
	"strconv"

	"ferrite/bmc/redfish/internal/update"
	"ferrite/node"
)

// This file turns the phases and decisions of an update into steps, which the log holds before they run (see package update).

// Arguments of those steps.
const (
	argVersion   = "version"     // see node.BMCTask.Wanted
	argAccepted  = "also_accept" // see update.Entry.Accepted
	argMayReboot = "may_reboot"  // see node.BMCTask.MayReboot
	argMore      = "more"        // see update.State.More
	argOff       = "off"         // the machine has been shut down for the update
)

// Arguments without a meaning, which the waits of an update have if 0.3.0 or 0.4.0 has stored them.
const (
	oldArgGuard = "needs_newer_conductor"
	oldArgRules = "needs_update_rules"
)

// switchesInSteps reports whether an update may keep its machine off between two steps.
func (m *machine) switchesInSteps() bool {
	return !m.node.DisablePowerOff
}

// sendsWhileOff reports whether the machine is shut down before a prepared image is sent.
func (m *machine) sendsWhileOff(image firmwareImage) bool {
	return image.asksShutdown() && m.switchesInSteps()
}

// flashArgs returns the arguments of the step that sends a prepared image.
func (m *machine) flashArgs(image firmwareImage) object {
	args := image.args()
	if m.sendsWhileOff(image) {
		args[node.ShutDownFirstKey] = true
	}
	return args
}

// firstSteps returns the follow-ups of an image that the BMC has accepted from the step with the arguments sent. about has the
// arguments of its waits for the task.
func (m *machine) firstSteps(t node.BMCTask, about, sent object) (steps []node.StepSpec) {
	staging := spec(t.Interface()+".await_task", waitArgs(t, about))
	staging.Args["staged"] = true
	switch {
	case t.Component == "bmc":
		steps = untilVerified(t, about)
	case sent.Bool(argOff):
		steps = slices.Concat(untilStarted(t, about), untilVerified(t, about))
	case sent.Bool(argMore): // Staging decides whether the reboot follows
		staging.Args[argMore], steps = true, []node.StepSpec{staging}
	default:
		steps = slices.Concat([]node.StepSpec{staging}, m.rebootSteps(t, about), untilVerified(t, about))
	}
	if m.quiet > 0 {
		steps[0].Args["quiet"] = strconv.Itoa(m.quiet)
	}
	return steps
}

// rebootSteps returns the steps that reboot the machine for a task.
func (m *machine) rebootSteps(t node.BMCTask, about object) []node.StepSpec {
	if !m.switchesInSteps() {
		return []node.StepSpec{node.RebootStep}
	}
	return append([]node.StepSpec{node.ShutdownStep}, untilStarted(t, about)...)
}

// untilStarted returns the step of the phase Off, and the start after it.
func untilStarted(t node.BMCTask, about object) []node.StepSpec {
	off := spec(t.Interface()+".await_task", waitArgs(t, about))
	off.Args[argOff] = true
	return []node.StepSpec{off, node.StartStep}
}

func waitArgs(t node.BMCTask, about object) object {
	args := object{"task": t.Path, "firmware": t.Component}
	for _, name := range []string{"firmware", "url", "checksum"} { // the last two keep a local image served
		if about.Has(name) {
			args[name] = about[name]
		}
	}
	return args
}

// untilVerified returns the steps of the phases Writing and Verifying.
func untilVerified(t node.BMCTask, about object) []node.StepSpec {
	last := spec("firmware.await_version", object{"component": t.Component, "before": t.Before, "wait": about.Text("wait")})
	if t.Interface() == "management" {
		last = spec("management.await_firmware", object{"quiet": about.Text("wait")})
	}
	return []node.StepSpec{spec(t.Interface()+".await_task", waitArgs(t, about)), last}
}

// afterReset returns the steps of a decision's reset, followed by the step that has decided on it.
func (m *machine) afterReset(d update.Decision, t node.BMCTask, step string, args object) []node.StepSpec {
	again := spec(t.Interface()+"."+step, node.Without(args, "quiet", "wait"))
	switch d.Action {
	case update.Reboot:
		return append(m.rebootSteps(t, args), again)
	case update.ShutDown:
		return []node.StepSpec{lastTry(node.ShutdownStep), again}
	case update.Start:
		return []node.StepSpec{lastTry(node.StartStep), again}
	case update.Restart:
		return []node.StepSpec{spec(t.Interface()+".restart_bmc", nil), again}
	default:
		return nil
	}
}

func lastTry(st node.StepSpec) node.StepSpec {
	st.Args = node.With(st.Args, node.LastTryArg, true)
	return st
}

// checkSteps returns the step that checks the versions of components whose image was sent for another one, if there are any.
func checkSteps(carried map[string]string) []node.StepSpec {
	if len(carried) == 0 {
		return nil
	}
	versions := map[string]any{}
	for component, wanted := range carried {
		versions[component] = wanted
	}
	return []node.StepSpec{spec("firmware.check_versions", object{"versions": versions})}
}

// withoutImage ends a step that has sent nothing. Updates that were deferred for it get their reboot now.
func (m *machine) withoutImage(t node.BMCTask) *node.Learned {
	previous, deferred := t.Previous()
	if !deferred {
		return &node.Learned{}
	}
	l := keep(previous)
	l.Then = append(m.rebootSteps(previous, nil), untilVerified(previous, nil)...)
	return l
}
