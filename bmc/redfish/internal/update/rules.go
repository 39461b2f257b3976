// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/internal/host/wallclock"
	"ferrite/node"
)

// How long a BMC must show the same thing before it is believed.
const (
	stagingTime   = 30 * time.Second // a task that is about to start waits for a reboot
	vanishingTime = 30 * time.Second // a firmware task that has failed is gone, or its monitor's error is its result
	lateTime      = 2 * time.Minute  // a task that writes no firmware will not appear any more
	settlingTime  = 5 * time.Minute  // a boot is followed by no other, and a task that is stuck stays so
)

// Rules decide about a task at one moment.
type Rules struct {
	Now   time.Time                         // taken before the look, because one look shows no duration, however slow it is
	Scale func(time.Duration) time.Duration // tests shorten all times through it

	// Activation is how long a reset, or the work of an abandoned or vanished task, may write firmware without a sign.
	Activation time.Duration

	ServedSince time.Time // when this conductor took the node on; zero = long ago
}

// lasted reports whether d has passed since a moment. Another clock may have written that, so the time before
// ServedSince does not count (S11).
func (r Rules) lasted(since time.Time, d time.Duration) bool {
	passed := min(r.Now.Sub(since)-wallclock.Skipped(since), r.Now.Sub(r.ServedSince))
	return since.IsZero() || passed >= r.Scale(d)
}

// Flashes reports whether a task writes firmware.
func Flashes(t *node.BMCTask) bool {
	return t.Interface() == "firmware" || slices.Contains([]string{"management.flash_image", "management.await_task", "management.await_firmware"}, t.Step)
}

// noteState notes what the BMC shows of a task.
func noteState(t *node.BMCTask, state string, now time.Time) {
	if t.State != state && t.State != "" || t.Since.IsZero() {
		t.Since = now
	}
	t.State, t.Unreadable = state, ""
}

// NoteUnreadable notes a look that has failed. What the BMC showed before has not lasted then. The first error of each kind stays, so
// that the record does not change with each look.
func NoteUnreadable(t *node.BMCTask, err error, now time.Time) {
	t.Staged = false
	if kind := Trouble(err); kind != t.Unreadable {
		noteState(t, "not readable: "+resource.Clip(node.MaskURLs(err.Error())), now)
		t.Unreadable = kind
	}
}

// Trouble names the kind of a BMC's error, without its address or words.
func Trouble(err error) string {
	_, unreachable := errors.AsType[*engine.ConnectionError](err)
	switch status := resource.Status(err); {
	case engine.Describe(err).Auth:
		return "the BMC refuses the login"
	case unreachable:
		return "the connection to the BMC fails"
	case status != 0:
		return fmt.Sprintf("the BMC answers with status %d", status)
	default:
		return "the BMC cannot be read"
	}
}

// Note updates a task by a look at it. Only proof sets Ended or Staged.
func (r Rules) Note(t *node.BMCTask, l Look) {
	s := l.Task
	if Flashes(t) && t.Path == "" && s.Listed != "" { // the answer that named it was lost
		t.Path, t.Resource = s.Listed, true
	}
	noteState(t, s.State, l.At)
	noteBoot(t, l)
	mayBeOld := s.Shared && s.Progress == tasks.Finished && !t.Seen
	if mayBeOld && !r.lasted(t.Since, lateTime) {
		return
	}
	noteAsks(t, l.Asks)
	t.Words = cmp.Or(s.Words(), t.Words)
	if s.Progress == tasks.Waiting && !lastReset(t).IsZero() && changed(t, l) { // it asks for a reset that it has had
		s = tasks.Observation{Progress: tasks.Finished}
	}
	if Flashes(t) && s.Abandoned() && !r.lasted(t.Since, r.Activation) {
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
		staged := s.AwaitsReset() && Flashes(t) || l.OtherStaged
		if t.InBoot = t.InBoot || staged; s.Failed {
			t.Failure = fmt.Sprintf("%s (%s, task %s)", s.Words(), s.State, cmp.Or(t.Job, t.Path))
			t.InBoot = Flashes(t) && s.Abandoned() // the BMC has lost sight of the image, which may wait for a boot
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
	case changed(t, l):
		t.Ended, t.Failure = true, ""
	case t.Ended, !t.Seen && !l.Task.Shared:
	case t.Failure != "" && r.lasted(t.Since, vanishingTime):
		t.Ended, t.InBoot = true, false
	case r.lasted(t.Since, r.Activation): // a web service that restarts forgets its tasks, and the write goes on
		t.Ended, t.InBoot = true, true
	}
}

// Over notes a look at a task that no flow follows, and reports whether nothing is written for it any more, now or in a later boot.
func (r Rules) Over(t *node.BMCTask, l Look) (over bool) {
	r.Note(t, l)
	needsBoot := t.InBoot && !changed(t, l) && (t.Component != "bmc" || t.AsksReboot)
	missedBoot := l.Off || t.BootUnsure && !r.mayStillWrite(t) // a power on or a reboot has failed
	if t.Ended && needsBoot && missedBoot {
		t.Booted, t.BootUnsure = time.Time{}, false
	}
	switch {
	case !t.Ended:
	case needsBoot && t.Booted.IsZero():
		t.Staged = true
	case Flashes(t):
		over = !r.writesAfterReset(t, l)
	default:
		over = !needsBoot || r.lasted(t.Booted, r.Activation)
	}
	if t.Booting || !r.lasted(lastReset(t), r.Activation) { // it may start at any moment of this boot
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
		return t.Ended || !l.Task.Abandoned() && !l.Task.Shared
	case tasks.Missing:
		return t.Ended || !Flashes(t)
	default:
		return false
	}
}
