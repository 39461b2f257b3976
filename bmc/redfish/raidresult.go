// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const (
	storageTime = 15 * time.Minute // from power on until a controller has started and made its staged changes
	volumeTime  = 3 * time.Minute  // until a running controller shows a change that it has reported as done
)

// What a RAID step can wait for.
const (
	untilControllers = "controllers shown"
	untilCreated     = "volume created"
	untilDeleted     = "volume deleted"
	untilConverted   = "drives converted"
	untilNoForeign   = "foreign arrays cleared"
	untilRAIDMode    = "RAID mode"
)

// expect returns the follow-up that waits for a result. It is raid.await_task with an object in place of the task's path: a conductor
// of the last release, which would fail the flow over a new step or argument, finds no task there and goes on.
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
	if wanted.Text("until") == untilControllers {
		if complete := err == nil && !v.starting && (v.hasRAID() || v.subsystems > 0 && m.booted()); !complete && m.within(storageTime) {
			return nil, cmp.Or(err, errPending)
		}
		return nil, nil // the step that follows decides on what is shown
	}
	var task engine.Response
	if path := wanted.Text("monitor"); path != "" { // it has ended and may be gone
		task, _ = m.client.Do(m.ctx, m.by, engine.Request{Method: http.MethodGet, Path: resource.Path(path)})
	}
	if needsReboot(task.Object) && !wanted.Bool("rebooted") {
		return then(node.RebootStep, expect(wanted.Text("until"), node.With(wanted, "rebooted", true))), nil
	}
	if err != nil {
		return nil, err
	}
	limit := volumeTime
	if wanted.Bool("rebooted") || v.starting {
		limit = storageTime
	}
	switch lacks := v.lacks(wanted); {
	case m.within(limit) && (lacks != "" || v.starting):
		return nil, fmt.Errorf("the change is %w: %s", errPending, cmp.Or(lacks, "the machine is starting"))
	case lacks != "":
		return nil, refusal(m.node, node.Internal, "The BMC has accepted the RAID change, but after %s %s. Its last words: [%s]. Check the controller's log.",
			limit, lacks, cmp.Or(m.lastWords(task.Object), wanted.Text("said"), "none"))
	default:
		return nil, nil
	}
}

// lacks says what is missing of a result, "" if nothing. A controller that is not shown proves nothing.
func (v raidView) lacks(wanted object) string {
	id := wanted.Text("controller")
	c, found := v.find(id)
	if !found {
		return fmt.Sprintf("controller %.100q is not shown", id)
	}
	switch until := wanted.Text("until"); {
	case until == untilCreated && !slices.ContainsFunc(c.volumes, func(o object) bool {
		return !slices.Contains(wanted.Texts("before"), o.Text("Id")) && cmp.Or(o.Text("RAIDType"), wanted.Text("level")) == wanted.Text("level")
	}):
		return fmt.Sprintf("controller %.100q has no new %s volume", id, wanted.Text("level"))
	case until == untilDeleted && slices.ContainsFunc(c.volumes, func(o object) bool { return o.Text("Id") == wanted.Text("id") }):
		return fmt.Sprintf("controller %.100q still has volume %.100q", id, wanted.Text("id"))
	case until == untilConverted && slices.ContainsFunc(c.drivesIn("NonRAID"), func(d any) bool { return slices.Contains(wanted.Texts("drives"), text(d)) }):
		return "not all of the drives " + resource.Clip(strings.Join(wanted.Texts("drives"), ", ")) + " are ready for RAID"
	case until == untilNoForeign && c.drivesIn("Foreign") != nil:
		return fmt.Sprintf("controller %.100q still has foreign drives", id)
	case until == untilRAIDMode && c.inHBAMode():
		return fmt.Sprintf("controller %.100q is still in HBA mode", id)
	default:
		return ""
	}
}
