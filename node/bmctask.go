// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"strings"
	"time"
)

// Keys of driver_internal_info.
const (
	// BMCTaskKey holds the node's BMCTask.
	BMCTaskKey = "bmc_task"
	// UnfinishedTaskKey names the step of a task that has outlived its flow, and says that the guard has been announced. A record
	// of 0.2.0 has only this key, which guards the node while it is in maintenance.
	UnfinishedTaskKey = "unfinished_bmc_task"
)

// BMCTask is work that a node's BMC may be doing, or keeps for the next boot. It is recorded before the request is sent, and stays
// until its end is proven, whatever becomes of its flow (S17). guard.go says what it forbids.
type BMCTask struct {
	Step   string    // interface.step that began it
	Path   string    // of the task on the BMC; "" = not known
	Booted time.Time // when the machine was last started since; zero = it was not

	// What the driver has found out.
	Job       string    // path of the job that has taken the task's work over
	Component string    // whose firmware is updated
	Before    string    // its version before the update
	State     string    // what the BMC showed last
	Since     time.Time // since when it shows that
	Words     string    // the BMC's last messages
	Failure   string    // how the work has failed; final only with Ended
	Seen      bool      // the BMC has shown the work
	Resource  bool      // Path is a task or job, and not a monitor, whose errors would be those of the work
	Staged    bool      // nothing is written before the next boot
	Ended     bool      // the task has ended
	InBoot    bool      // the next boot may write the image although no task shows that
	Same      bool      // the BMC has said that the image has the installed version

	// What an update is for, and the resets that it needs (ADR 60).
	Wanted      string    // the version that the component must have afterwards; "" = any other than Before
	MayReboot   bool      // the request's plan reboots the machine, even if this update is for the BMC
	AsksReboot  bool      // the BMC has asked for a reset of the machine
	AsksRestart bool      // it has asked for its own restart
	RestartType string    // the ResetType that it has named for that; "" = none
	AsksOther   string    // a reset that it has asked for, and that Ferrite never does
	Restarted   time.Time // when the BMC's restart was committed; zero = it was not
	Booting     bool      // the BMC shows the firmware's part of a boot
	BootEnded   time.Time // when it stopped showing that; zero = it has not
	BootUnsure  bool      // the reboot behind Booted has failed, so the machine may or may not have started

	Deferred bool      // the flow sends its next image first, so that one reboot serves both
	Earlier  []BMCTask // the deferred updates before this one, in their order; they have no Earlier themselves
}

// fields maps the stored names to the fields.
func (t *BMCTask) fields() map[string]any {
	return map[string]any{
		"step": &t.Step, "task": &t.Path, "booted_at": &t.Booted, "job": &t.Job, "component": &t.Component, "version_before": &t.Before,
		"state": &t.State, "state_since": &t.Since, "messages": &t.Words, "failure": &t.Failure, "seen": &t.Seen, "resource": &t.Resource,
		"staged": &t.Staged, "ended": &t.Ended, "writes_in_boot": &t.InBoot, "same_version": &t.Same,
		"version_wanted": &t.Wanted, "may_reboot": &t.MayReboot, "asks_reboot": &t.AsksReboot, "asks_restart": &t.AsksRestart,
		"restart_type": &t.RestartType, "asks_other": &t.AsksOther, "restarted_at": &t.Restarted, "booting": &t.Booting,
		"boot_ended_at": &t.BootEnded, "boot_unsure": &t.BootUnsure, "deferred": &t.Deferred, "earlier": &t.Earlier,
	}
}

// BMCTask returns the work that the node is guarded for, if there is any.
func (n *Node) BMCTask() (t BMCTask, ok bool) {
	stored, ok := n.DriverInternalInfo[BMCTaskKey].(map[string]any)
	if !ok {
		return BMCTask{}, false
	}
	return readBMCTask(stored), true
}

func readBMCTask(stored map[string]any) (t BMCTask) {
	for name, field := range t.fields() {
		switch field := field.(type) {
		case *string:
			*field = Text(stored[name])
		case *bool:
			*field = stored[name] == true
		case *time.Time:
			*field, _ = time.Parse(time.RFC3339Nano, Text(stored[name])) // none = zero
		case *[]BMCTask:
			list, _ := stored[name].([]any)
			for _, item := range list {
				earlier, _ := item.(map[string]any)
				*field = append(*field, readBMCTask(earlier))
			}
		}
	}
	return t
}

// Stored returns the value for BMCTaskKey.
func (t BMCTask) Stored() map[string]any {
	stored := map[string]any{}
	for name, field := range t.fields() {
		switch field := field.(type) {
		case *string:
			if *field != "" {
				stored[name] = *field
			}
		case *bool:
			if *field {
				stored[name] = true
			}
		case *time.Time:
			if !field.IsZero() {
				stored[name] = field.UTC().Format(time.RFC3339Nano)
			}
		case *[]BMCTask:
			for _, earlier := range *field {
				list, _ := stored[name].([]any)
				stored[name] = append(list, earlier.Stored())
			}
		}
	}
	return stored
}

// Previous returns the record that remains when this task is over: that of the last deferred update, which shares its boot.
func (t BMCTask) Previous() (previous BMCTask, ok bool) {
	if len(t.Earlier) == 0 {
		return previous, false
	}
	last := len(t.Earlier) - 1
	previous = t.Earlier[last]
	previous.Earlier, previous.Deferred, previous.Staged = t.Earlier[:last], false, false
	previous.Booted, previous.Booting, previous.BootEnded, previous.BootUnsure = t.Booted, t.Booting, t.BootEnded, t.BootUnsure
	return previous, true
}

// Interface returns the kind of interface whose driver can look at the task.
func (t BMCTask) Interface() string { kind, _, _ := strings.Cut(t.Step, "."); return kind }

// String describes the task for an operator.
func (t BMCTask) String() string {
	text := "the work of step " + t.Step
	if t.Path != "" {
		text += " (task " + t.Path + ")"
	}
	return text
}

// Name returns interface.step.
func (st StepSpec) Name() string { return st.Interface + "." + st.Step }

// RunningFlow returns the flow that works through its steps, also while it is being released; nil = none does, or it is on hold.
func (n *Node) RunningFlow() *Intent {
	i := cmp.Or(n.Paused, n.Intent)
	if i == nil || len(i.Steps) == 0 || i.Waits == WaitPerson {
		return nil
	}
	verb := i.Verb
	if i.Released != nil {
		verb = i.Released.Verb
	}
	if flowOfVerb[verb] == nil {
		return nil
	}
	return i
}

// AtMostOnce reports whether the command of the current phase must not be sent again (S12). The phases of a reboot for firmware can be
// repeated, although 0.3.0 and 0.4.0 store them as Once.
func (i *Intent) AtMostOnce() bool { return i.Class == Once && (i.StaysOn || !i.RebootsForBMC()) }
