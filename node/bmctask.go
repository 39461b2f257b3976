// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Keys of driver_internal_info.
const (
	// BMCTaskKey holds the node's BMCTask.
	BMCTaskKey = "bmc_task"
	// unfinishedTask names the step of a task that has outlived its flow, and says that the guard has been announced. A record
	// of 0.2.0 has only this key, which guards the node while it is in maintenance.
	unfinishedTask = "unfinished_bmc_task"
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
			*field = str(stored[name])
		case *bool:
			*field = stored[name] == true
		case *time.Time:
			*field, _ = time.Parse(time.RFC3339Nano, str(stored[name])) // none = zero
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

// followedBy returns the record for the request of a step. Updates that wait for the flow's reboot stay in it.
func (t BMCTask) followedBy(step string) BMCTask {
	next := BMCTask{Step: step, Earlier: t.Earlier}
	if t.Earlier = nil; t.Deferred {
		next.Earlier = append(slices.Clone(next.Earlier), t)
	}
	return next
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

func (s *step) setBMCTask(t BMCTask) {
	s.n.DriverInternalInfo = With(s.n.DriverInternalInfo, BMCTaskKey, t.Stored())
}

func (st StepSpec) name() string { return st.Interface + "." + st.Step }

// runningFlow returns the flow that works through its steps, also while it is being released; nil = none does, or it is on hold.
func (n *Node) runningFlow() *Intent {
	i := cmp.Or(n.Paused, n.Intent)
	if i == nil || len(i.Steps) == 0 || i.Waits == WaitPerson {
		return nil
	}
	verb := i.Verb
	if i.Released != nil {
		verb = i.Released.Verb
	}
	if operations[verb].flow == nil {
		return nil
	}
	return i
}

// beginsBMCTask reports whether a flow's current phase sends a request that may leave the BMC with work. Even a failed request may.
func (s *step) beginsBMCTask(i *Intent) bool {
	st, class := i.Steps[0], i.Class
	if i.Released != nil {
		class = i.Released.Class
	}
	if st.Agent || st.OnChildren || !st.Kept && st.Interface != "firmware" && st.Interface != "bios" {
		return false
	}
	if p, open := i.part(); !open || !p.runs() {
		return false
	}
	if class == Once {
		return true
	}
	if st.Interface != "bios" || st.Kept {
		return false
	}
	t, _ := s.n.BMCTask() // a release and a restore know no drivers
	return t.Step == st.name() || s.env.Facts.Drivers.Of(s.n, "bios").OutOfBand
}

// awaits reports whether a step only waits for work that the BMC has begun. Without its driver, every follow-up is taken for such a step.
func (s *step) awaits(st StepSpec) bool {
	if !st.Kept || st.Agent {
		return false
	}
	row := s.env.Facts.Drivers.step(s.n, st)
	return row == nil || row.Awaits
}

// awaitingBMC counts the steps at the head of a list that wait for work which the BMC has begun. A task may vanish before the firmware is
// written, so the machine is safe only after the last of them.
func (s *step) awaitingBMC(steps []StepSpec) int {
	for k, st := range steps {
		if row := s.env.Facts.Drivers.step(s.n, st); !st.Kept || row == nil || !row.Awaits {
			return k
		}
	}
	return len(steps)
}

// nextWait returns the step that waits for the BMC now, or will after a reboot.
func (s *step) nextWait(i *Intent) (StepSpec, bool) {
	for k, st := range i.Steps {
		if k == 0 {
			if _, open := i.part(); !open {
				continue
			}
		}
		if s.awaits(st) {
			return st, true
		}
		if _, power := builtIn[st.Step]; st.Agent || !power && !st.is("", stepBoot) {
			break
		}
	}
	return StepSpec{}, false
}

// trackBMCTask keeps the node's task in step with its running flow. It runs before every rule too, because a flow that 0.2.0
// has begun has no task in the record.
func (s *step) trackBMCTask() {
	if i := s.n.runningFlow(); i != nil {
		s.trackFlow(i)
	}
}

func (s *step) trackFlow(i *Intent) {
	t, known := s.n.BMCTask()
	if s.beginsBMCTask(i) {
		if !known {
			s.setBMCTask(BMCTask{Step: i.Steps[0].name()})
		}
		return
	}
	wait, open := s.nextWait(i)
	path := str(wait.Args["task"])
	switch {
	case !open:
		s.n.DriverInternalInfo = Without(s.n.DriverInternalInfo, BMCTaskKey)
	case !known && path == "" && wait.Interface != "firmware" && wait.Interface != "bios": // it may wait before anything has begun
	case !known, path != "" && t.Path != "" && path != t.Path:
		s.setBMCTask(BMCTask{Step: wait.name(), Path: path})
	case t.Job != "": // the steps follow the job, on any conductor
		i.Steps = slices.Clone(i.Steps)
		for k, st := range i.Steps {
			if t.Path != "" && st.Args["task"] == t.Path {
				i.Steps[k].Args = With(st.Args, "task", t.Job)
			}
		}
		t.Path, t.Job = t.Job, ""
		s.setBMCTask(t)
	case t.Path == "" && path != "":
		t.Path = path
		s.setBMCTask(t)
	}
}

// noteEffect records what an effect is about to do to the BMC's work. It is committed before the effect runs.
func (s *step) noteEffect(i *Intent, e Effect) {
	switch {
	case e.Kind == RunStep && !e.Again && s.n.runningFlow() == i && s.beginsBMCTask(i):
		t, _ := s.n.BMCTask()
		s.setBMCTask(t.followedBy(i.Steps[0].name()))
	case e.Kind == DrivePower && e.Act.Final() == PowerOn:
		if e.Act != PowerOn || !e.Read || s.n.PowerState != PowerOn { // else it should find the machine on: see noteLateBoot
			s.noteBoot()
		}
	}
}

// AtMostOnce reports whether the command of the current phase must not be sent again (S12). The phases of a reboot for firmware can be
// repeated, although 0.3.0 and 0.4.0 store them as Once.
func (i *Intent) AtMostOnce() bool { return i.Class == Once && (i.StaysOn || !i.rebootsForBMC()) }

// noteLateBoot records the end of a power on, which may come long after its commit, or find the machine off against the record.
// A reboot that has failed, or has never seen the machine off, proves no boot.
func (s *step) noteLateBoot() {
	done, ok := s.msg.(Done)
	i := s.old.Intent
	if !ok || i == nil || i.preparesPower() || done.Already || done.ReadErr != "" {
		return
	}
	rebooted := i.IsPowerAction() && i.Target.Final() == PowerOn && done.Err == "" && done.State == PowerOn
	if rebooted || i.IsPowerAction() && i.Target == PowerOn || i.switches() == PowerOn {
		s.noteBoot()
	}
	reboots := i.IsPowerAction() && i.Target.IsReboot() || i.rebootsForBMC()
	failed := done.Err != "" || i.OffErr != ""
	if t, _ := s.n.BMCTask(); reboots && failed && !t.Booted.IsZero() {
		t.BootUnsure = true
		s.setBMCTask(t)
	}
}

func (s *step) noteBoot() {
	if t, ok := s.n.BMCTask(); ok {
		t.Staged, t.Booted, t.BootEnded, t.BootUnsure = false, s.env.Now, time.Time{}, false
		s.setBMCTask(t)
	}
}

// awaitsFirmware reports whether the current step waits for a firmware task. Such a step has no phase before its wait, so doubt
// cannot keep the flow from following what the BMC already does.
func (s *step) awaitsFirmware(i *Intent) bool {
	if !i.onBMC() {
		return false
	}
	row := s.env.Facts.Drivers.step(s.n, i.Steps[0])
	return row != nil && row.FirmwareTask
}

// awaitFirmware begins that wait.
func (s *step) awaitFirmware(i *Intent) (Decision, error) {
	i.Task = i.Steps[0].name()
	e := s.nextStep(i)
	i.Phase, i.Class = e.Phase, e.Class
	return s.pause(WaitTask)
}

// noteProgress stores what a poll has found out about the task.
func (s *step) noteProgress(l *Learned) {
	if l != nil && l.Internal[BMCTaskKey] != nil && s.n.DriverInternalInfo[BMCTaskKey] != nil {
		s.n.DriverInternalInfo = With(s.n.DriverInternalInfo, BMCTaskKey, l.Internal[BMCTaskKey])
	}
}
