// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/host/doctor"
)

const areaRabbit doctor.Area = "RabbitMQ"

// rabbit signs in at each host of transport_url, and checks what waits for them.
func (e *examination) rabbit() {
	if e.cfg.Rabbit.Flaw != nil {
		e.add(areaRabbit.Fail("settings", e.cfg.Rabbit.Flaw.Error(), "usable settings",
			"correct them and restart the conductor; until then, notifications go only to NATS"))
	}
	for _, what := range e.cfg.Rabbit.Warnings() {
		e.add(areaRabbit.Warn("settings", what, "settings that work as in Ironic", "see docs/reference/NOTIFICATIONS.md"))
	}

	answers := e.cfg.Rabbit.Probe(e.ctx)
	report := areaRabbit.Fail
	for _, a := range answers {
		if a.Err == nil {
			e.add(areaRabbit.OK("host", "%s accepts the login", a.Address))
			report = areaRabbit.Warn // one host is enough
		}
	}
	for _, a := range answers {
		if a.Err != nil {
			e.add(report("host", a.Address+": "+ui.Plain(e.known.Answer(a.Err.Error())), "a broker that accepts the login",
				"start it, or correct transport_url and oslo_messaging_rabbit.ssl*; operations continue meanwhile"))
		}
	}

	e.rabbitBacklog()
}

func (e *examination) rabbitBacklog() {
	const (
		longSeconds = 60
		wanted      = "a backlog that empties"
	)
	waiting := e.metrics.Count("conductor_rabbitmq_backlog")
	age := e.metrics.Count("conductor_rabbitmq_backlog_seconds")
	up, hasSettings := e.metrics.Value("conductor_rabbitmq_up")
	found := fmt.Sprintf("%d events wait, the oldest for %d s", waiting, age)

	switch {
	case hasSettings && up == 0:
		e.add(areaRabbit.Fail("backlog", found+", and RabbitMQ confirms nothing", wanted,
			"check the broker's alarms and queues; the conductor's log has the cause"))
	case age > longSeconds:
		e.add(areaRabbit.Warn("backlog", found, wanted,
			"run doctor on the leader: only that conductor sends, so it needs this release and the settings for RabbitMQ"))
	case hasSettings:
		e.add(areaRabbit.OK("backlog", "%d events wait", waiting))
	}
}
