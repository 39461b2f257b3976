// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"encoding/hex"
	"fmt"
	"regexp"

	"github.com/google/uuid"
	amqp "github.com/rabbitmq/amqp091-go"

	"ferrite/notify"
)

// ironicSubject matches the subjects of the events that Ironic has. Its group is TOPIC.PRIORITY.
var ironicSubject = regexp.MustCompile(`^(.+\.(?:info|error))\.(?:baremetal|hardware|ironic)\.`)

// Takes selects Ironic's events from the outbox. Ferrite's own would fill queues that no program of the site reads.
func Takes(subject string) bool { return ironicSubject.MatchString(subject) }

// encode returns a packet's routing key, which is also the name of its queue, and its message.
func (s Settings) encode(p notify.Packet) (key string, m amqp.Publishing, err error) {
	match := ironicSubject.FindStringSubmatch(p.Subject)
	if match == nil || len(match[1]) > maxName {
		return "", m, fmt.Errorf("%w: its topic cannot be the name of a queue", notify.ErrRefused)
	}
	key = match[1]

	format := notify.Bare
	if s.wraps() {
		format = notify.Oslo
	}

	// A listener drops recent repeats by this field, whichever of its topics they came from.
	unique := uuid.NewSHA1(uuid.Nil, []byte(p.ID+key))
	body, err := notify.Reformat(p.Body, format)
	if err != nil {
		return "", m, fmt.Errorf("%w: %w", notify.ErrRefused, err)
	}

	return key, amqp.Publishing{
		ContentType:     "application/json",
		ContentEncoding: "utf-8",
		DeliveryMode:    amqp.Persistent,
		Body:            notify.WithField(body, "_unique_id", hex.EncodeToString(unique[:])),
	}, nil
}
