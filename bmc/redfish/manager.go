// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"net/http"
	"path"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/update"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const (
	restartLead = 30 * time.Second // how long a BMC may keep answering after it has accepted its own reset
	restartTime = 10 * time.Minute // until it must show that it has restarted
	clockSlack  = 2 * time.Second  // by which a clock may differ from what was set
	keyOffset   = "DateTimeLocalOffset"
)

// act calls an action of the resource at the first of the paths.
func (m *machine) act(action string, body any, paths ...string) error {
	o, err := m.Optional(paths...)
	if o.Action(action) == "" {
		return cmp.Or(err, m.unsupported(action))
	}
	return m.accepted(m.post(o.Action(action), body))
}

func resetKeys(kind string) func(*machine, object) (*node.Learned, error) {
	return func(m *machine, _ object) (*node.Learned, error) {
		return nil, m.act("SecureBoot.ResetKeys", object{"ResetKeysType": kind}, m.system.Link("SecureBoot"))
	}
}

// setClock takes the conductor's time if the step names none.
func (m *machine) setClock(args object) (*node.Learned, error) {
	at := resource.Text(args["target_datetime"])
	if _, err := time.Parse(time.RFC3339, at); err != nil && args["target_datetime"] != nil {
		return nil, m.badArgument("target_datetime is %.100q: wanted a time like 2026-01-31T12:00:00+00:00", at)
	}
	manager, err := m.Optional(m.managerPaths()...)
	if manager == nil {
		return nil, cmp.Or(err, m.unsupported("set_bmc_clock"))
	}
	return nil, m.writeClock(manager, at, args.Text("datetime_local_offset"))
}

// writeClock sets the time ("" = now) and the offset ("" = unchanged), and reads them back. A BMC that follows NTP may ignore both.
func (m *machine) writeClock(manager object, at, offset string) error {
	began := time.Now()
	at = cmp.Or(at, began.UTC().Round(time.Second).Format("2006-01-02T15:04:05-07:00"))
	wanted, _ := time.Parse(time.RFC3339, at) // checked by the caller
	body := object{"DateTime": at}
	if offset != "" && offset != manager.Text(keyOffset) { // some BMCs refuse an unchanged one
		body[keyOffset] = offset
	}
	r, err := m.modify(manager, body)
	return m.confirm(r, err, func() error {
		now, err := m.Get(manager.Link())
		if err != nil {
			return err
		}
		found, err := time.Parse(time.RFC3339, now.Text("DateTime"))
		switch ahead := found.Sub(wanted); {
		case err != nil:
			return errNotShown
		case ahead < -clockSlack || ahead > time.Since(began)+clockSlack:
			return differs("DateTime", now.Text("DateTime"), at) + " (a BMC that uses NTP keeps its time)"
		case body.Has(keyOffset):
			return compare(now, object{keyOffset: offset})
		default:
			return nil
		}
	})
}

// verifyClock sets a clock that is off by more than a second. A wrong one makes the BMC refuse the certificates of image servers.
func (m *machine) verifyClock(object) (*node.Learned, error) {
	earliest := time.Now().Truncate(time.Second).Add(-time.Second) // the BMC reads its clock at some point of the request
	manager, err := m.Optional(m.managerPaths()...)
	if !manager.Has("DateTime") {
		return nil, err
	}
	if at, _ := time.Parse(time.RFC3339, manager.Text("DateTime")); !at.Before(earliest) && time.Until(at) <= time.Second {
		return nil, nil
	}
	return nil, m.writeClock(manager, "", "")
}

func (m *machine) clearJobQueue(object) (*node.Learned, error) {
	manager, err := m.Optional(m.managerPaths()...)
	if err != nil {
		return nil, err
	}
	queue := manager.Link("Links", "Oem", "Dell", "Jobs")
	before, err := m.Optional(queue)
	if err != nil {
		return nil, err
	}
	err = m.act("DellJobService.DeleteJobQueue", object{"JobID": "JID_CLEARALL"}, manager.Link("Links", "Oem", "Dell", "DellJobService"))
	return nil, m.confirm(engine.Response{}, err, func() error {
		now, err := m.Optional(queue)
		for _, job := range now.Links("Members") {
			if slices.Contains(before.Links("Members"), job) {
				return notYet("job " + path.Base(job) + " is still in the queue")
			}
		}
		if now == nil {
			return cmp.Or(err, errNotShown)
		}
		return nil
	})
}

// restartManager restarts the BMC with the wanted ResetType, if it allows that. Like a power cut, it looks at the node's task first (S17).
func (m *machine) restartManager(wanted string) error {
	manager, err := m.Optional(m.managerPaths()...)
	target := manager.Action("Manager.Reset")
	if target == "" {
		return cmp.Or(err, m.unsupported("Manager.Reset"))
	}
	info, _ := m.hasty().Optional(resource.Path(manager.Text("Actions", "#Manager.Reset", "@Redfish.ActionInfo"))) // without it, the BMC decides
	r := engine.Request{Method: http.MethodPost, Path: target, Body: object{"ResetType": update.RestartType(manager, info, wanted)}}
	answer, err := m.sendIf(r, m.mayCut)
	return cmp.Or(err, m.rejection(answer)) // a task would end with the BMC
}

// ResetBMC restarts a BMC gracefully, or cold by force.
func (d driver) ResetBMC(ctx context.Context, n *node.Node, cold bool, p bmc.Permit) error {
	return d.call(ctx, n, node.VerbResetBMC, p, func(m *machine) error {
		return m.restartManager(map[bool]string{true: "ForceRestart"}[cold])
	})
}

// restartForUpdate does the restart that a task has asked for. A BMC may go down before it answers, and the next step sees the result.
func restartForUpdate(m *machine, _ object) (*node.Learned, error) {
	t, _ := m.node.BMCTask()
	if err := m.restartManager(t.RestartType); err != nil && !engine.Describe(err).Unknown {
		return nil, err
	}
	return nil, nil
}

func (m *machine) resetManager(object) (*node.Learned, error) {
	return then(spec("management.await_bmc", nil)), m.act("Manager.Reset", object{"ResetType": "GracefulRestart"}, m.managerPaths()...)
}

func (m *machine) knownGoodState(object) (*node.Learned, error) {
	return then(spec("management.reset_idrac", nil), spec("management.clear_job_queue", nil)), nil
}

// awaitManager runs only when the system could be read. It outwaits the old BMC, and checks the new one's start where that is shown.
func (m *machine) awaitManager(object) (*node.Learned, error) {
	if m.within(restartLead) {
		return nil, errPending
	}
	manager, err := m.Optional(m.managerPaths()...)
	if err != nil {
		return nil, err
	}
	now, noClock := time.Parse(time.RFC3339, manager.Text("DateTime"))
	started, noStart := time.Parse(time.RFC3339, manager.Text("LastResetTime"))
	old := noClock == nil && noStart == nil && now.Sub(started) > waited(m.node)+restartTime // the margin is for a corrected clock
	switch {
	case m.within(restartTime) && (old || manager.Text("Status", "State") == "Starting"):
		return nil, errPending
	case old:
		return nil, refusal(m.node, node.Internal, "The BMC of node %s has accepted its reset, but has not restarted since %s. Check its log.", m.node.UUID, started.Format(time.RFC3339))
	default:
		return nil, nil
	}
}
