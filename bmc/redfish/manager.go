// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"time"

	"ferrite/node"
)

// restartLead is how long a BMC may keep answering after it has accepted its own reset.
const restartLead = 30 * time.Second

// act calls an action of the resource at the first of the paths.
func (m *machine) act(action string, body any, paths ...string) error {
	o, err := m.optional(paths...)
	if o.Action(action) == "" {
		return cmp.Or(err, m.unsupported(action))
	}
	_, err = m.post(o.Action(action), body)
	return err
}

func resetKeys(kind string) func(*machine, object) (*node.Learned, error) {
	return func(m *machine, _ object) (*node.Learned, error) {
		return nil, m.act("SecureBoot.ResetKeys", object{"ResetKeysType": kind}, m.system.Link("SecureBoot"))
	}
}

func (m *machine) setClock(args object) (*node.Learned, error) {
	at := args.Text("target_datetime")
	if _, err := time.Parse(time.RFC3339, at); err != nil {
		return nil, m.badArgument("target_datetime is %.100q: wanted a time like 2026-01-31T12:00:00+00:00", at)
	}
	manager, err := m.optional(m.managerPaths()...)
	if manager == nil {
		return nil, cmp.Or(err, m.unsupported("set_bmc_clock"))
	}
	body := object{"DateTime": at}
	if offset := args.Text("datetime_local_offset"); offset != "" {
		body["DateTimeLocalOffset"] = offset
	}
	return nil, m.patch(manager, body)
}

// verifyClock sets a clock that is off by more than a second. A wrong one makes the BMC refuse the certificates of image servers.
func (m *machine) verifyClock(object) (*node.Learned, error) {
	earliest := time.Now().Truncate(time.Second).Add(-time.Second) // the BMC reads its clock at some point of the request
	manager, err := m.optional(m.managerPaths()...)
	if !manager.Has("DateTime") {
		return nil, err
	}
	if at, _ := time.Parse(time.RFC3339, manager.Text("DateTime")); !at.Before(earliest) && time.Until(at) <= time.Second {
		return nil, nil
	}
	return nil, m.patch(manager, object{"DateTime": time.Now().UTC().Round(time.Second).Format("2006-01-02T15:04:05-07:00")})
}

func (m *machine) clearJobQueue(object) (*node.Learned, error) {
	manager, err := m.optional(m.managerPaths()...)
	if err != nil {
		return nil, err
	}
	return nil, m.act("DellJobService.DeleteJobQueue", object{"JobID": "JID_CLEARALL"}, manager.Link("Links", "Oem", "Dell", "DellJobService"))
}

func (m *machine) resetManager(object) (*node.Learned, error) {
	return then(spec("management.await_bmc", nil)), m.act("Manager.Reset", object{"ResetType": "GracefulRestart"}, m.managerPaths()...)
}

func (m *machine) knownGoodState(object) (*node.Learned, error) {
	return then(spec("management.reset_idrac", nil), spec("management.clear_job_queue", nil)), nil
}

// awaitManager runs only when the system could be read, so all that is left is to outwait the old BMC.
func (m *machine) awaitManager(object) (*node.Learned, error) {
	if m.within(restartLead) {
		return nil, errPending
	}
	return nil, nil
}
