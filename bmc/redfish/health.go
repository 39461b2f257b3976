// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/eventlog"
	"ferrite/bmc/redfish/internal/survey"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

const checkHealth = "check health"

// Examine reads the state of the machine's parts.
func (d driver) Examine(ctx context.Context, n *node.Node) (health.Findings, error) {
	return query(ctx, d, n, checkHealth, func(m *machine) (health.Findings, error) {
		m = m.hasty()
		return survey.Faults(m.forSurvey(), m.logs(), d.surveyTime(m.by))
	})
}

// News reads the machine's event logs from a position.
func (d driver) News(ctx context.Context, n *node.Node, from health.Position) (health.News, error) {
	return query(ctx, d, n, checkHealth, func(m *machine) (health.News, error) {
		return m.hasty().logs().News(from)
	})
}

// logs returns the machine's event logs. Many BMCs send a log of megabytes in one answer, whatever the query.
func (m *machine) logs() eventlog.Logs {
	large := *m
	large.by.Large = true
	return eventlog.Logs{
		Reader: large.reader(), Root: m.Root, System: m.system, Managers: m.managerPaths(),
		Boards:   func() ([]object, error) { return survey.Baseboards(m.forSurvey()) },
		InMemory: large.inMemory,
	}
}

// inMemory runs a reading within the budget for large answers.
func (m *machine) inMemory(read func(resource.Reader) error) error {
	return m.client.InMemory(m.ctx, m.by, func(by engine.Caller) error {
		charged := *m
		charged.by = by
		return read(charged.reader())
	})
}

// Events reads the newest entries of the machine's event log.
func (d driver) Events(ctx context.Context, n *node.Node, limit int) (node.Events, error) {
	return query(ctx, d, n, "get events", func(m *machine) (node.Events, error) {
		logs := m.logs()
		service, err := logs.Hardware()
		if err != nil || service == nil {
			return node.Events{}, cmp.Or(err, noEventLog(n))
		}
		return logs.Events(service, limit)
	})
}

// ClearEvents empties that log.
func (d driver) ClearEvents(ctx context.Context, n *node.Node, p bmc.Permit) error {
	return d.call(ctx, n, "clear events", p, func(m *machine) error {
		logs := m.logs()
		service, err := logs.Hardware()
		if err != nil || service == nil {
			return cmp.Or(err, noEventLog(n))
		}
		if others, err := logs.Neighbours(); err != nil || len(others) > 0 {
			return cmp.Or(err, m.invalid("The event log of node %s also holds the events of other machines. Clear it on the BMC's own web page.", n.UUID))
		}
		target := service.Action("LogService.ClearLog")
		if target == "" {
			return m.invalid("The BMC of node %s offers no way to clear its event log. Use its own web page.", n.UUID)
		}
		before, err := logs.Oldest(service)
		if err != nil {
			return err
		}
		r, err := m.post(target, nil)
		return m.confirm(r, err, func() error {
			now, err := logs.Oldest(service) // many BMCs log the clearing itself
			if err == nil && before != "" && now == before {
				return differs("the event log", "its old entries", "none")
			}
			return err
		})
	})
}

func noEventLog(n *node.Node) error {
	return &node.Error{Node: n.UUID, Kind: node.Unsupported, Text: "The BMC of node " + n.UUID + " shows no event log for its machine."}
}
