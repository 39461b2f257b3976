// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// stagingTime is how long a task may be about to start before it counts as waiting for a reboot.
const stagingTime = 30 * time.Second

// taskOf returns the path of the task or task monitor in an answer, "" if the work is done already.
func taskOf(r engine.Response) string {
	switch {
	case r.Object.Has("TaskState"):
		return cmp.Or(r.Object.Link(), r.Location)
	case r.Status == http.StatusAccepted:
		return cmp.Or(r.Location, r.Object.Link())
	default:
		return ""
	}
}

// awaitTask waits for the end of a task, or with "staged" until it waits for a reboot.
// A task that has vanished counts as done, unless the BMC still has its job.
func (m *machine) awaitTask(args object) (*node.Learned, error) {
	path := resource.Path(args.Text("task"))
	if path == "" {
		return nil, nil
	}
	subject := "The BMC's task has failed. Error: "
	if url := args.Text("firmware"); url != "" {
		subject = m.updateFailed(url)
	}
	r, err := m.client.Do(m.ctx, m.by, engine.Request{Method: http.MethodGet, Path: path})
	switch status := resource.Status(err); {
	case status == http.StatusNotFound || status == http.StatusGone:
		if r.Object, err = m.dellJob(path); r.Object == nil {
			return nil, err
		}
	case status == http.StatusBadRequest || status == http.StatusConflict: // a monitor answers as the operation would have
		return nil, refusal(m.node, node.Internal, "%s%v", subject, err)
	case err != nil:
		return nil, err
	}
	state := cmp.Or(r.Object.Text("TaskState"), r.Object.Text("JobState"))
	switch state {
	case "New", "Starting", "Pending", "Scheduled":
		if args.Bool("staged") && !m.within(stagingTime) {
			return nil, nil
		}
	case "":
		if r.Status != http.StatusAccepted {
			return nil, nil
		}
	case "Completed", "Exception", "Killed", "Cancelled", "Interrupted", "Failed", "CompletedWithErrors":
		if state == "Completed" && r.Object.Text("TaskStatus") != "Critical" {
			return nil, nil
		}
		messages := strings.Fields(r.Object.Text("Message")) // a job has only one
		for _, message := range r.Object.Objects("Messages") {
			messages = append(messages, cmp.Or(message.Text("Message"), message.Text("MessageId")))
		}
		return nil, refusal(m.node, node.Internal, "%s%s (%s, task %s)", subject, resource.Clip(strings.Join(messages, " ")), state, path)
	}
	return nil, fmt.Errorf("task %s is %w in state %.40q", path, errPending, state)
}

// dellJob returns the job behind a task, or nil. An iDRAC drops tasks at a reboot, while their jobs may still run or fail.
func (m *machine) dellJob(task string) (object, error) {
	_, id, found := strings.Cut(task, "/JID_")
	if !found {
		return nil, nil
	}
	manager, err := m.optional(m.managerPaths()...)
	if manager == nil {
		return nil, err
	}
	return m.optional(cmp.Or(manager.Link("Links", "Oem", "Dell", "Jobs"), manager.Link()+"/Jobs") + "/JID_" + id)
}
