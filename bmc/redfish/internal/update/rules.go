// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// How long a BMC must show the same thing before it is believed.
const (
	stagingTime    = 30 * time.Second // a task that is about to start waits for a reboot
	vanishingTime  = 30 * time.Second // a firmware task that has failed is gone, or its monitor's error is its result
	lateTime       = 2 * time.Minute  // a task that writes no firmware will not appear any more
	activationTime = 5 * time.Minute  // a new version will not appear any more
	bootWriteTime  = 15 * time.Minute // a boot, or the work of an abandoned or vanished task, writes no firmware
)

// Rules decide about a task at one moment.
type Rules struct {
	Now   time.Time                         // taken before the look, because one look shows no duration, however slow it is
	Scale func(time.Duration) time.Duration // tests shorten all times through it
}

func (r Rules) lasted(since time.Time, d time.Duration) bool { return r.Now.Sub(since) >= r.Scale(d) }

// Flashes reports whether a task writes firmware.
func Flashes(t *node.BMCTask) bool {
	return t.Interface() == "firmware" || slices.Contains([]string{"management.flash_image", "management.await_task", "management.await_firmware"}, t.Step)
}

// noteState notes what the BMC shows of a task.
func noteState(t *node.BMCTask, state string, now time.Time) {
	if t.State != state && t.State != "" || t.Since.IsZero() {
		t.Since = now
	}
	t.State = state
}

// NoteUnreadable notes a look that has failed. What the BMC showed before has not lasted then.
func NoteUnreadable(t *node.BMCTask, err error, now time.Time) {
	const state = "not readable: "
	if t.Staged = false; !strings.HasPrefix(t.State, state) { // the first error stays, so that the record does not change with each look
		noteState(t, state+resource.Clip(node.MaskURLs(err.Error())), now)
	}
}

// Note updates a task by a look at it. Only proof sets Ended or Staged.
func (r Rules) Note(t *node.BMCTask, l Look) {
	s := l.Task
	if Flashes(t) && t.Path == "" && s.Listed != "" { // the answer that named it was lost
		t.Path, t.Resource = s.Listed, true
	}
	noteState(t, s.State, l.At)
	t.Words = cmp.Or(s.Words(), t.Words)
	if Flashes(t) && s.Abandoned() && !r.lasted(t.Since, bootWriteTime) {
		s.Progress = tasks.Running
	}
	t.Staged = s.Progress == tasks.Waiting && r.lasted(t.Since, stagingTime)
	switch s.Progress {
	case tasks.Running, tasks.Waiting:
		if t.Seen, t.Ended = true, false; s.Status != 0 { // the task itself, not another one from the lists
			t.Failure = ""
		}
	case tasks.Finished:
		t.Seen, t.Ended, t.Failure, t.Same = true, true, "", s.SameVersion()
		if t.InBoot = t.InBoot || s.AwaitsBoot() || l.OtherStaged; s.Failed {
			t.Failure, t.InBoot = fmt.Sprintf("%s (%s, task %s)", s.Words(), s.State, cmp.Or(t.Job, t.Path)), false
		}
	case tasks.Refused: // a 500 may also be the BMC's own trouble, while it writes on
		t.Seen, t.Failure = true, s.Words()
		if final := s.Status < http.StatusInternalServerError; Flashes(t) {
			t.Ended = final && r.lasted(t.Since, vanishingTime)
		} else {
			t.Ended = final || r.lasted(t.Since, lateTime)
		}
	case tasks.Missing:
		r.noteMissing(t, l)
	}
}

// noteMissing decides about a task that neither its address nor the BMC's lists show. A task that was never seen has not vanished.
func (r Rules) noteMissing(t *node.BMCTask, l Look) {
	switch {
	case !Flashes(t): // its step reads the result back
		t.Ended = t.Seen || t.Interface() == "bios" || r.lasted(t.Since, lateTime)
	case installed(t, l):
		t.Ended, t.Failure = true, ""
	case t.Ended || !t.Seen:
	case t.Failure != "" && r.lasted(t.Since, vanishingTime):
		t.Ended, t.InBoot = true, false
	case r.lasted(t.Since, bootWriteTime): // a web service that restarts forgets its tasks, and the write goes on
		t.Ended, t.InBoot = true, true
	}
}

// installed reports whether the component of an update has another version than before.
func installed(t *node.BMCTask, l Look) bool {
	return t.Before != "" && l.Version != "" && l.Version != t.Before
}

// writesInBoot reports whether a task has ended, and the boot since then may still be writing its image.
func (r Rules) writesInBoot(t *node.BMCTask, l Look) bool {
	booting := !t.Booted.IsZero() && !r.lasted(t.Booted, bootWriteTime)
	return t.InBoot && Flashes(t) && booting && !installed(t, l)
}

// Over notes a look at a task that no flow follows, and reports whether nothing is written for it any more, now or in a later boot.
func (r Rules) Over(t *node.BMCTask, l Look) (over bool) {
	r.Note(t, l)
	switch {
	case !t.Ended || !t.InBoot:
		over = t.Ended
	case installed(t, l), t.Component == "bmc":
		over = true
	default:
		if l.Off { // a power on has failed
			t.Booted = time.Time{}
		}
		t.Staged = t.Booted.IsZero()
		over = !t.Staged && r.lasted(t.Booted, bootWriteTime)
	}
	if !r.lasted(t.Booted, bootWriteTime) { // it may start at any moment of this boot
		t.Staged = false
	}
	return over
}

// MayCut reports whether a look right before a command that cuts the power shows that nothing is written.
func MayCut(t *node.BMCTask, l Look) bool {
	switch l.Task.Progress {
	case tasks.Waiting:
		return true
	case tasks.Finished:
		return t.Ended || !l.Task.Abandoned()
	case tasks.Missing:
		return t.Ended || !Flashes(t)
	default:
		return false
	}
}
