// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"ferrite/node"
	"ferrite/notify"
	"ferrite/persistence"
	"ferrite/persistence/erasures"
)

// recordErasure adds the record of an erasure that a decision ends, and its notification, to the same log entry (D6).
func (a *nodeActor) recordErasure(tx *persistence.Tx, p *pending) {
	e, settings := p.d.Erasure, a.f.Settings()
	if e == nil {
		return
	}
	tx.Put = append(tx.Put, erasures.Put(e))
	if settings.SubnetTopic == "" || p.bare() {
		return
	}

	event := notify.Own{Host: a.f.cfg.Self.Name, Type: "ferrite.node.erasure", Priority: "error", At: e.FinishedAt, Payload: e}
	if e.Result == node.ResultErased || e.Result == node.ResultMetadata {
		event.Priority = "info"
	}
	m, err := event.Encode(settings.SubnetTopic, settings.EventFormat)
	if err != nil {
		a.f.cfg.Logger.Error("an erasure gets no notification", "node", a.uuid, "error", err)
		return
	}
	tx.Events = append(tx.Events, persistence.Event{Subject: m.Subject, Body: m.Body})
}
