// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/raid"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const (
	storageTime = 15 * time.Minute // from power on until a controller has started and made its staged changes
	volumeTime  = 3 * time.Minute  // until a running controller shows a change that it has reported as done
)

// expect returns the follow-up that waits for a result. It is raid.await_task with an object in place of the task's path, which is
// the form that 0.4.0 stores and reads.
func expect(until string, details object) node.StepSpec {
	return spec("raid.await_task", object{"task": node.With(details, "until", until)})
}

func expectation(args object) object { return args.Object("task") }

// awaitRAID waits for a task, or for a result.
func (m *machine) awaitRAID(args object) (*node.Learned, error) {
	wanted := expectation(args)
	if wanted == nil {
		return m.awaitTask(args)
	}
	v, err := m.viewRAID()
	if wanted.Text("until") == raid.UntilControllers {
		if complete := err == nil && !v.Starting && (v.HasRAID() || v.Subsystems > 0 && m.booted()); !complete && m.within(storageTime) {
			return nil, cmp.Or(err, errPending)
		}
		return nil, nil // the step that follows decides on what is shown
	}
	var task engine.Response
	if path := wanted.Text("monitor"); path != "" { // it has ended and may be gone
		task, _ = m.client.Do(m.ctx, m.by, engine.Request{Method: http.MethodGet, Path: resource.Path(path)})
	}
	if tasks.NeedsReboot(task.Object) && !wanted.Bool("rebooted") {
		return then(node.RebootStep, expect(wanted.Text("until"), node.With(wanted, "rebooted", true))), nil
	}
	if err != nil {
		return nil, err
	}
	limit := volumeTime
	if wanted.Bool("rebooted") || v.Starting {
		limit = storageTime
	}
	switch lacks := v.Lacks(wanted); {
	case m.within(limit) && (lacks != "" || v.Starting):
		return nil, fmt.Errorf("the change is %w: %s", errPending, cmp.Or(lacks, "the machine is starting"))
	case lacks != "":
		return nil, refusal(m.node, node.Internal, "The BMC has accepted the RAID change, but after %s %s. Its last words: [%s]. Check the controller's log.",
			limit, lacks, cmp.Or(m.lastWords(task.Object), wanted.Text("said"), "none"))
	default:
		return nil, nil
	}
}
