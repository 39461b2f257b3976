// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rabbitmq runs Debian's RabbitMQ and the listener of oslo.messaging for tests.
//
// # Usage
//
//	broker := rabbitmq.Start(t, "")
//	file := rabbitmq.Settings(t, broker.URL(), "") // for conductors and the listener alike
//	rabbitmq.Listen(t, file, rabbitmq.Topic).Await("baremetal.node.create.end")
//
// # Concurrency
//
// Each broker has its own folder, port mapper and ports on loopback, so several may run at once.
//
// # Failure
//
// Each wait has a deadline. All processes end with the test, and a failed test shows their output.
package rabbitmq
