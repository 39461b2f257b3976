// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rabbit sends notifications and sensor data to RabbitMQ, in the form in which oslo.messaging sends them (N5).
//
// # Usage
//
//	bus, err := rabbit.NewBus(settings, "ferrite-c1", &rejections, log)
//	err = rabbit.Enter(ctx, store, "c1")
//	err = notify.New(notify.Config{Feed: feed, Bus: bus, Takes: rabbit.Takes, Receiver: rabbit.Name}).Run(ctx)
//
// Sensor data is in no log. It goes through a Relay, which has a Bus of its own.
//
// # Concurrency
//
// A Bus belongs to one goroutine. A Relay takes messages from any.
//
// # Failure
//
// Every call to the broker has a deadline, and ends with its context. After a failure, the next attempt begins at the next host.
// Errors name hosts and never quote the URL, which holds passwords.
//
// # What listeners see
//
// Routing keys and queues are named by topic and level, like ironic_versioned_notifications.info, in the exchange control_exchange.
// Arguments of the URL win over [oslo_messaging_rabbit]. A message that a queue misses counts as both published and rejected, and one above
// the broker's max_message_size is skipped. As with Ironic, a queue that nobody reads grows, and one that is neither durable nor a quorum
// queue loses its content when the broker restarts.
package rabbit
