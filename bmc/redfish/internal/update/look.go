// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

type object = resource.Object

// BMC reads what a machine's BMC shows of its work.
type BMC struct {
	resource.Reader
	Rules
	Root     string   // path of the service root
	System   object   // as read at the start of the call
	Managers []string // paths of the system's managers
	Wary     bool     // other work counts for every task, and not only for updates and tasks without an address

	Poll    func(path string) (engine.Response, error) // reads once, because a task monitor may answer only once
	Paths   func(collection string) ([]string, error)  // lists a collection's members
	Busy    func(error) bool                           // reports whether an error only asks for patience
	Version func(component string) (string, error)     // reads a component's version; "" = the BMC shows none
}

// Look is what a BMC shows of a task and its machine.
type Look struct {
	At          time.Time         // when the task was read
	Task        tasks.Observation // or other work of the BMC that counts as the task's
	OtherStaged bool              // other work waits for the next boot
	Version     string            // of the task's component; "" = not shown, or not needed
	Off         bool              // the machine is off
	Booting     bool              // its firmware is starting it
	Asks        Asks              // only of an update
}

// Look looks at a task once. It notes in the task only where the work has gone. An error says nothing about the work.
func (b BMC) Look(t *node.BMCTask) (l Look, err error) {
	if l, err = b.Glance(t); err != nil {
		return l, err
	}
	mayBeOver := l.Task.Progress == tasks.Missing || l.Task.Progress == tasks.Finished
	hadItsReset := l.Task.Progress == tasks.Waiting && !lastReset(t).IsZero()
	if !mayBeOver && !hadItsReset || t.Before+t.Wanted == "" {
		return l, nil
	}
	if l.Version, err = b.Version(t.Component); l.Task.Progress == tasks.Finished { // a monitor may not give its result again
		err = nil
	}
	return l, err
}

// Glance is Look without the version.
func (b BMC) Glance(t *node.BMCTask) (l Look, err error) {
	l.Off, l.Booting = b.System.Text("PowerState") == "Off", showsBoot(b.System)
	if l.Task, err = b.readTask(t); Flashes(t) {
		l.Asks = b.asks(t, l.Task)
	}
	othersMatter := Flashes(t) || t.Path == "" || b.Wary
	if err == nil && l.Task.Progress != tasks.Running && othersMatter {
		err = b.amongOthers(t, &l)
	}
	l.At = time.Now()
	return l, err
}

// LookAtResult reads the version of an update whose task has ended, and whether the BMC runs another update.
func (b BMC) LookAtResult(t *node.BMCTask) (l Look, err error) {
	if l.Version, err = b.Version(t.Component); err != nil {
		return l, err
	}
	l.At, l.Task.Progress, l.Booting = time.Now(), tasks.Finished, showsBoot(b.System)
	if other, found, _ := b.openWork(aboutUpdate); found { // lists that fail hold nothing up now
		l.Task = other
	}
	return l, nil
}

// Track returns the path at which an update can be followed after the BMC's answer to it; "" = there is none. Without a task, it is
// that of an update service which shows its progress.
func (b BMC) Track(answer engine.Response) string {
	if task := tasks.Path(answer); task != "" {
		return task
	}
	root, _ := b.Get(b.Root) // the outcome stays unknown then
	service, _ := b.Optional(root.Link("UpdateService"))
	if _, shown := tasks.ObserveService(service); shown {
		return root.Link("UpdateService")
	}
	return ""
}

// maxJobHops bounds a chain of jobs within one look.
const maxJobHops = 4

// readTask looks at a task, and at the jobs that continue it. An error says nothing about the work.
func (b BMC) readTask(t *node.BMCTask) (s tasks.Observation, err error) {
	for range maxJobHops {
		if s, err = b.readOnce(t); err != nil || s.Job == "" {
			return s, err
		}
		t.Job, t.Seen, t.Resource, t.Ended = s.Job, false, true, false // a job can be late, as a task can
	}
	return tasks.Observation{State: "handed from job to job"}, nil
}

func (b BMC) readOnce(t *node.BMCTask) (tasks.Observation, error) {
	path := resource.Path(cmp.Or(t.Job, t.Path))
	if path == "" {
		return tasks.Observation{Progress: tasks.Missing, State: "not named"}, nil
	}
	r, err := b.Poll(path)
	succeeded := t.Ended && t.Failure == ""
	switch status := resource.Status(err); {
	case err == nil:
	case status == http.StatusNotFound || status == http.StatusGone:
		if r.Object, err = b.dellJob(path); r.Object == nil {
			return tasks.Observation{Progress: tasks.Missing, State: "not found"}, err
		}
		r.Status = http.StatusOK
	case tasks.ObserveError(err).Failed:
		return tasks.ObserveError(err), nil
	case succeeded && isResult(status) && !b.Busy(err): // a monitor has given its result, and may answer anything since
		return tasks.Observation{Progress: tasks.Missing, State: "not found"}, nil
	case t.Resource || !isResult(status) || b.Busy(err):
		return tasks.Observation{}, err
	default:
		return tasks.ObserveError(err), nil
	}
	showsState := r.Status == http.StatusOK && (r.Object.Has("TaskState") || r.Object.Has("JobState"))
	t.Resource = t.Resource || showsState && tasks.IsResource(path)
	s := tasks.Observe(r, t.Resource || tasks.IsResource(path))
	t.Resource = t.Resource || s.Shared
	return s, nil
}

// isResult reports whether a status can be the result of an operation. The others are about the request that has asked for it.
func isResult(status int) bool {
	return status >= http.StatusBadRequest && !slices.Contains([]int{
		http.StatusUnauthorized, http.StatusForbidden, http.StatusRequestTimeout, http.StatusTooManyRequests,
		http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout,
	}, status)
}

// dellJob returns the job behind a task, or nil. An iDRAC drops tasks at a reboot, while their jobs may still run or fail.
func (b BMC) dellJob(task string) (object, error) {
	_, id, found := strings.Cut(task, "/JID_")
	if !found {
		return nil, nil
	}
	manager, err := b.Optional(b.Managers...)
	if manager == nil {
		return nil, err
	}
	return b.Optional(cmp.Or(manager.Link("Links", "Oem", "Dell", "Jobs"), manager.Link()+"/Jobs") + "/JID_" + id)
}

// Follow looks at the work of a flow once, and decides.
func (b BMC) Follow(s State) (Decision, error) {
	look := b.Look
	if s.Phase == Verifying {
		look = b.LookAtResult
	}
	l, err := look(s.Task)
	if err != nil && b.startsUnseen(s) {
		return s.leaveOff(), nil
	}
	if err != nil {
		return Decision{}, err
	}
	return b.Next(s, l), nil
}
