// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"encoding/json"
	"fmt"
	"log/slog"

	"ferrite/node"
	"ferrite/notify"
)

// Subject is the subject of Nova's records in the outbox.
const Subject = "$nova.power-update"

// Takes reports whether an event of the outbox is for Nova.
func Takes(subject string) bool { return subject == Subject }

// record is what the outbox keeps for Nova. Keys are on disk: add, never change.
type record struct {
	Server  string `json:"server_uuid"`
	Tag     string `json:"tag"`
	Request string `json:"request,omitempty"` // id of the request that caused the change
}

// tags maps power states to Nova's tags. Other states are not reported.
var tags = map[node.PowerState]string{node.PowerOn: "POWER_ON", node.PowerOff: "POWER_OFF"}

// Inner encodes notifications.
type Inner interface {
	Encode(node.Notice) ([]notify.Message, error)
}

// Encoder puts Nova's record before the notification of the same change, whatever the notification level. Set the
// fields before the first use.
type Encoder struct {
	Inner  Inner
	Logger *slog.Logger
}

// Encode returns the outbox messages for a notice.
func (e *Encoder) Encode(n node.Notice) ([]notify.Message, error) {
	rest, err := e.Inner.Encode(n)
	r, ok := update(n)
	if !ok {
		return rest, err
	}
	if err != nil {
		e.Logger.Error("a notification could not be written", "node", n.Node.UUID, "object", n.Object, "action", n.Action, "error", err)
	}
	body, err := json.Marshal(r)
	if err != nil {
		return rest, fmt.Errorf("nova: %w", err)
	}
	return append([]notify.Message{{Subject: Subject, Node: n.Node.UUID, Body: body}}, rest...), nil
}

// update returns the record for a notice that the rules have marked for Nova.
func update(n node.Notice) (r record, ok bool) {
	if !n.PowerUpdate {
		return r, false
	}

	r = record{Server: n.Node.InstanceUUID, Tag: tags[n.Node.ShownPower()], Request: n.Request}
	return r, r.Server != "" && r.Tag != ""
}
