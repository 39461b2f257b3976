// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"reflect"
	"strings"
	"time"
)

// BMCTask is work that a node's BMC may be doing, or keeps for the next boot. It is recorded before the request is sent, and stays
// until its end is proven, whatever becomes of its flow (S17). firmware_guard.go says what it forbids.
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

	// What an update is for, and the resets that it needs.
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

	Unreadable   string // the kind of error that the last look has ended with; "" = it has succeeded
	SwitchFailed bool   // the update's shutdown or start has failed, and is to be tried once more

	Deferred bool      // the flow sends its next image first, so that one reboot serves both
	Earlier  []BMCTask // the deferred updates before this one, in their order; they have no Earlier themselves
}

// BMCTask returns the work that the node is guarded for, if there is any.
func (n *Node) BMCTask() (t BMCTask, ok bool) {
	if n.Guard.Task == nil {
		return BMCTask{}, false
	}
	return *n.Guard.Task, true
}

// Equal reports whether two tasks would be stored alike.
func (t BMCTask) Equal(other BMCTask) bool { return reflect.DeepEqual(t.normal(), other.normal()) }

// normal returns the task as a store would give it back. Otherwise a task that was only recorded again would count as a change (P7).
func (t BMCTask) normal() BMCTask {
	t.Booted, t.Since, t.Restarted, t.BootEnded = t.Booted.UTC(), t.Since.UTC(), t.Restarted.UTC(), t.BootEnded.UTC()
	var earlier []BMCTask
	for _, e := range t.Earlier {
		earlier = append(earlier, e.normal())
	}
	t.Earlier = earlier
	return t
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
	if !i.hasStep() {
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
