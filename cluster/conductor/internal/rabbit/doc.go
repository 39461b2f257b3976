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
package rabbit
