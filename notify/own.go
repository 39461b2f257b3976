// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// Own is a notification that Ironic does not have. It shares a topic with Ironic's, whose consumers must be able to read past it.
type Own struct {
	Host     string // the conductor that sends it
	Type     string // like ferrite.node.health
	Priority string // in lower case, as in subjects
	At       time.Time
	Payload  any
}

// Encode makes its message, in the format Bare ("" too) or Oslo. It gets no header Ironic-Node, by which consumers recognize the
// payloads that are Ironic's.
func (o Own) Encode(topic, format string) (Message, error) {
	body, err := json.Marshal(map[string]any{
		"event_type": o.Type, "priority": strings.ToUpper(o.Priority), "timestamp": o.At.UTC().Format(time.RFC3339Nano),
		"publisher_id": "ferrite-conductor." + o.Host, "payload": o.Payload,
	})
	if err != nil {
		return Message{}, fmt.Errorf("notify: %s: %w", o.Type, err)
	}
	return Message{Subject: topic + "." + o.Priority + "." + o.Type, Body: inFormat(format, body)}, nil
}
