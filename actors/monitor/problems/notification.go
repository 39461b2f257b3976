// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/inventory/health"
	"ferrite/notify"
	"ferrite/persistence"
)

const eventType = "ferrite.node.health"

var priorities = map[string]string{node.HealthCritical: "error", node.HealthWarning: "warn", "": "info"}

// notification reports the problems that a change begins or ends, if there are any. One that gets another cause or severity does both.
func (b *Board) notification(topic, format string, n *node.Node, before, after health.Record) (persistence.Event, bool) {
	begun, ended := onlyIn(n, after, before), onlyIn(n, before, after)
	if topic == "" || len(begun)+len(ended) == 0 {
		return persistence.Event{}, false
	}
	m, err := notify.Own{
		Host: b.cfg.Host, Type: eventType, Priority: priorities[after.Brief().Worst], At: time.Now(),
		Payload: map[string]any{
			"uuid": n.UUID, "name": n.Name, "health": after.Brief().Health(n), "previous_health": before.Brief().Health(n), "begun": begun, "ended": ended,
		},
	}.Encode(topic, format)
	return persistence.Event{Subject: m.Subject, Body: m.Body}, err == nil
}

// onlyIn lists the open problems of one record that another lacks.
func onlyIn(n *node.Node, one, other health.Record) []health.Listed {
	out, others := []health.Listed{}, other.OpenProblems()
	for _, p := range one.OpenProblems() {
		same := func(q health.Problem) bool {
			return q.Key() == p.Key() && q.Cause() == p.Cause() && q.Severity == p.Severity
		}
		if !slices.ContainsFunc(others, same) {
			out = append(out, p.List(n))
		}
	}
	return out
}
