// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// How long a BMC must show the same thing before it is believed.
const (
	stagingTime   = 30 * time.Second // a task that is about to start waits for a reboot
	vanishingTime = 30 * time.Second // a firmware task that has failed is gone, or its monitor's error is its result
	lateTime      = 2 * time.Minute  // a task that writes no firmware will not appear any more
	bootWriteTime = 15 * time.Minute // a boot, or the work of an abandoned or vanished task, writes no firmware
)

// scaled returns one of those times. Tests shorten all of them through Config.Pause.
func (m *machine) scaled(d time.Duration) time.Duration { return d / defaultPause * m.cfg.Pause }

// lasted reports whether d has passed since a moment.
func (m *machine) lasted(since time.Time, d time.Duration) bool {
	return time.Since(since) >= m.scaled(d)
}

// flashes reports whether a task writes firmware.
func flashes(t *node.BMCTask) bool {
	return t.Interface() == "firmware" || slices.Contains([]string{"management.flash_image", "management.await_task", "management.await_firmware"}, t.Step)
}

// noteState notes what the BMC shows of a task.
func noteState(t *node.BMCTask, state string) {
	if t.State != state && t.State != "" || t.Since.IsZero() {
		t.Since = time.Now()
	}
	t.State = state
}

// keep returns the findings that store a task in the node's record.
func keep(t node.BMCTask) *node.Learned {
	return &node.Learned{Internal: map[string]any{node.BMCTaskKey: t.Stored()}}
}

// noteUnreadable notes a look that has failed. What the BMC showed before has not lasted then.
func noteUnreadable(t *node.BMCTask, err error) {
	const state = "not readable: "
	if t.Staged = false; !strings.HasPrefix(t.State, state) { // the first error stays, so that the record does not change with each look
		noteState(t, state+resource.Clip(node.MaskURLs(err.Error())))
	}
}

// unanswered returns the findings of a poll that has failed.
func unanswered(n *node.Node, err error) *node.Learned {
	t, ok := n.BMCTask()
	if !ok {
		return nil
	}
	noteUnreadable(&t, err)
	return keep(t)
}

// judge looks at a task once and updates it. Only proof sets Ended or Staged.
func (m *machine) judge(t *node.BMCTask) error {
	began := time.Now()
	steady := func(d time.Duration) bool { return began.Sub(t.Since) >= m.scaled(d) } // one look, however slow, shows no duration
	s, err := m.readTask(t)
	if err != nil {
		return err
	}
	if s.Progress != tasks.Running && (flashes(t) || t.Path == "") {
		if s, err = m.amongOthers(t, s); err != nil {
			return err
		}
	}
	if flashes(t) && t.Path == "" && s.Listed != "" { // the answer that named it was lost
		t.Path, t.Resource = s.Listed, true
	}
	noteState(t, s.State)
	t.Words = cmp.Or(s.Words(), t.Words)
	if flashes(t) && s.Abandoned() && !steady(bootWriteTime) {
		s.Progress = tasks.Running
	}
	t.Staged = s.Progress == tasks.Waiting && steady(stagingTime)
	switch s.Progress {
	case tasks.Running, tasks.Waiting:
		if t.Seen, t.Ended = true, false; s.Status != 0 { // the task itself, not another one from the lists
			t.Failure = ""
		}
	case tasks.Finished:
		t.Seen, t.Ended, t.Failure, t.Same = true, true, "", s.SameVersion()
		if t.InBoot = t.InBoot || s.AwaitsBoot(); s.Failed {
			t.Failure, t.InBoot = fmt.Sprintf("%s (%s, task %s)", s.Words(), s.State, cmp.Or(t.Job, t.Path)), false
		}
	case tasks.Refused: // a 500 may also be the BMC's own trouble, while it writes on
		t.Seen, t.Failure = true, s.Words()
		if final := s.Status < http.StatusInternalServerError; flashes(t) {
			t.Ended = final && steady(vanishingTime)
		} else {
			t.Ended = final || steady(lateTime)
		}
	case tasks.Missing:
		return m.judgeMissing(t, steady)
	}
	return nil
}

// judgeMissing decides about a task that neither its address nor the BMC's lists show. A task that was never seen has not vanished.
func (m *machine) judgeMissing(t *node.BMCTask, steady func(time.Duration) bool) error {
	if !flashes(t) { // its step reads the result back
		t.Ended = t.Seen || t.Interface() == "bios" || steady(lateTime)
		return nil
	}
	installed, err := m.installed(t)
	switch {
	case err != nil:
		return err
	case installed:
		t.Ended, t.Failure = true, ""
	case t.Ended || !t.Seen:
	case t.Failure != "" && steady(vanishingTime):
		t.Ended, t.InBoot = true, false
	case steady(bootWriteTime): // a web service that restarts forgets its tasks, and the write goes on
		t.Ended, t.InBoot = true, true
	}
	return nil
}

// installed reports whether the component of an update has another version than before.
func (m *machine) installed(t *node.BMCTask) (bool, error) {
	if t.Before == "" {
		return false, nil
	}
	all, err := m.firmware()
	now := versionOf(all, t.Component)
	return now != "" && now != t.Before, err
}

// writesInBoot reports whether a task has ended, and the boot since then may still be writing its image.
func (m *machine) writesInBoot(t *node.BMCTask) (bool, error) {
	if !t.InBoot || !flashes(t) || t.Booted.IsZero() || m.lasted(t.Booted, bootWriteTime) {
		return false, nil
	}
	installed, err := m.installed(t)
	return !installed, err
}

// taskFor returns what is known of the task that a step names.
func (m *machine) taskFor(args object) node.BMCTask {
	t, ok := m.node.BMCTask()
	if path := args.Text("task"); !ok || t.Path != path {
		t = node.BMCTask{Step: "raid.await_task", Path: path}
		if args.Text("firmware") != "" {
			t.Step = "firmware.await_task"
		}
		if m.node.Paused != nil {
			t.Since = m.node.Paused.Phased
		}
	}
	return t
}

// awaitTask waits for the end of a task and of the job that continues it, or with "staged" until it waits for a reboot.
func (m *machine) awaitTask(args object) (*node.Learned, error) {
	if resource.Path(args.Text("task")) == "" {
		return nil, nil
	}
	t := m.taskFor(args)
	err := m.checkTask(&t, args.Text("firmware"))
	if errors.Is(err, errPending) && t.Staged && args.Bool("staged") {
		err = nil
	}
	if known, ok := m.node.BMCTask(); !ok || known.Path != t.Path {
		return nil, err
	}
	return keep(t), err
}

// checkTask looks at a task once. It returns nil if the task has succeeded, errPending while it may go on, and an error of kind Internal
// if it has failed and nothing is written any more.
func (m *machine) checkTask(t *node.BMCTask, image string) error {
	subject := "The BMC's task has failed. Error: "
	if image != "" {
		subject = m.updateFailed(image)
	}
	if err := m.judge(t); err != nil {
		return err
	}
	writing, err := m.writesInBoot(t)
	patience := vanishingTime
	if flashes(t) {
		patience = activationTime
	}
	switch {
	case err != nil:
		return err
	case t.Ended && t.Failure != "":
		return refusal(m.node, node.Internal, "%s%s", subject, t.Failure)
	case t.Ended && !writing:
		return nil
	case t.Failure != "" && t.State == http.StatusText(http.StatusInternalServerError) && m.lasted(t.Since, patience): // the guard stays
		return refusal(m.node, node.Invalid, "%s%s", subject, t.Failure)
	default:
		return fmt.Errorf("task %s is %w in state %.60q%s", cmp.Or(t.Job, t.Path), errPending, t.State, quoteWords(t))
	}
}

func quoteWords(t *node.BMCTask) string {
	if t.Words == "" {
		return ""
	}
	return "; the BMC's last words: " + t.Words
}

// maxJobHops bounds a chain of jobs within one look.
const maxJobHops = 4

// readTask looks at a task, and at the jobs that continue it. An error says nothing about the work.
func (m *machine) readTask(t *node.BMCTask) (s tasks.Observation, err error) {
	for range maxJobHops {
		if s, err = m.readOnce(t); err != nil || s.Job == "" {
			return s, err
		}
		t.Job, t.Seen, t.Resource, t.Ended = s.Job, false, true, false // a job can be late, as a task can
	}
	return tasks.Observation{State: "handed from job to job"}, nil
}

func (m *machine) readOnce(t *node.BMCTask) (tasks.Observation, error) {
	path := resource.Path(cmp.Or(t.Job, t.Path))
	if path == "" {
		return tasks.Observation{Progress: tasks.Missing, State: "not named"}, nil
	}
	r, err := m.client.Do(m.ctx, m.by, engine.Request{Method: http.MethodGet, Path: path}) // not repeated: a monitor may answer only once
	switch status := resource.Status(err); {
	case err == nil:
	case status == http.StatusNotFound || status == http.StatusGone:
		if r.Object, err = m.dellJob(path); r.Object == nil {
			return tasks.Observation{Progress: tasks.Missing, State: "not found"}, err
		}
		r.Status = http.StatusOK
	case tasks.ObserveError(err).Failed:
		return tasks.ObserveError(err), nil
	case t.Ended && t.Failure == "" && isResult(status) && !busy(err): // a monitor has given its result, and may answer anything since
		return tasks.Observation{Progress: tasks.Missing, State: "not found"}, nil
	case t.Resource || !isResult(status) || busy(err):
		return tasks.Observation{}, err
	default:
		return tasks.ObserveError(err), nil
	}
	t.Resource = t.Resource || r.Status == http.StatusOK && (r.Object.Has("TaskState") || r.Object.Has("JobState")) && tasks.IsResource(path)
	return tasks.Observe(r, t.Resource || tasks.IsResource(path)), nil
}

// isResult reports whether a status can be the result of an operation. The others are about the request that has asked for it.
func isResult(status int) bool {
	return status >= http.StatusBadRequest && !slices.Contains([]int{
		http.StatusUnauthorized, http.StatusForbidden, http.StatusRequestTimeout, http.StatusTooManyRequests,
		http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout,
	}, status)
}

// dellJob returns the job behind a task, or nil. An iDRAC drops tasks at a reboot, while their jobs may still run or fail.
func (m *machine) dellJob(task string) (object, error) {
	_, id, found := strings.Cut(task, "/JID_")
	if !found {
		return nil, nil
	}
	manager, err := m.Optional(m.managerPaths()...)
	if manager == nil {
		return nil, err
	}
	return m.Optional(cmp.Or(manager.Link("Links", "Oem", "Dell", "Jobs"), manager.Link()+"/Jobs") + "/JID_" + id)
}
