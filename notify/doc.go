// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package notify turns notices into Ironic's versioned notifications and publishes them from the log to NATS, in order, at least
// once.
//
// # Usage
//
// An Encoder makes the bytes while the change is being written, so that they enter the log in the same entry (N1):
//
//	enc := &notify.Encoder{Host: "c1", Level: "info"}
//	msgs, err := enc.Encode(notice)                  // nil when notification_level says so
//
// A Publisher reads them back, gives each its message_id (Seal, N2) and publishes:
//
//	bus, err := notify.Connect(notify.Link{URL: "nats://127.0.0.1:4222"})
//	err = notify.New(notify.Config{Feed: feed, Bus: bus, Logger: log}).Run(ctx)
//
// Subjects are <topic>.<priority>.<event_type>, so a consumer chooses by wildcard:
//
//	nats sub 'ironic_versioned_notifications.>'                         // all
//	nats sub 'ironic_versioned_notifications.error.>'                   // failures
//	nats sub 'ironic_versioned_notifications.*.baremetal.node.power_set.*'
//
// Headers: Nats-Msg-Id is the message_id; Ferrite-Rev the position in the log, "revision.index"; Ironic-Node the node's UUID. A
// consumer that remembers the greatest Ferrite-Rev can drop duplicates. With Link.JetStream the stream does it, by the ids, and the
// publisher where the stream has forgotten them: by the last message on the subject (stream.go). Others may write to the same
// stream.
//
// An outbox may hold events of other consumers (package nova): their subjects begin with $, and a Publisher skips them unless
// Config.Takes says that they are its own.
//
// Sensor data bypasses the log: a SensorEncoder makes the message and a Casual sends it, at most once.
//
// A payload is a table of fields (payload.go), an event family a row (family.go).
//
// # Concurrency
//
// An Encoder may be used from any goroutine. A Publisher is one goroutine: Run; Stats may be read from anywhere. Only
// the leader of the log should run one.
//
// # Failure
//
// Nothing here can fail or slow down an operation: a notice that cannot be encoded is an error to be logged, and a NATS that is
// dead or slow holds up the publisher alone, which retries forever with back-off. Events wait in the log. After a crash or a change
// of leader some come twice, with the same message_id; none is skipped, except one that the server refuses permanently (too big),
// which is logged and counted, and an event of our own that the site's bus is not set up to take (unwanted.go).
package notify
