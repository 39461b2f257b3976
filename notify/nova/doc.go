// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package nova notifies Nova when the power of a machine with an instance has changed, as Ironic's "power-update" callback does
// (spec power.md section 9).
//
// # Usage
//
// An Encoder wraps the notification encoder. It adds a record to the entry of the change itself (N1), in the same outbox under a
// subject that NATS never sees:
//
//	enc := &nova.Encoder{Inner: notifications, Logger: log}
//
// A Caller reads the records back, at its own pace and with a cursor of its own (N3), through notify's Publisher:
//
//	caller, err := nova.New(nova.Config{Account: account})
//	err = notify.New(notify.Config{Feed: feed, Bus: caller, Takes: nova.Takes, Logger: log}).Run(ctx)
//
// Pending records are sent in one request, the newest state of each server only: a server that was switched twice while Nova was
// down is reported once. A request of one event carries the id of the request that caused it, as Ironic's global request id; one of
// several carries an id of its own.
//
// # Concurrency
//
// An Encoder may be used from any goroutine. A Caller belongs to the goroutine of its Publisher; Stats may be read from
// anywhere, and CatchUp runs beside it.
//
// # Failure
//
// Nothing here can fail or slow down an operation. The nodes of a failed request enter the Backlog, from which CatchUp
// sends their present states. Updates of other nodes pass them, unless Nova fails for all. The nodes of a request that has
// timed out enter it once more after a few minutes. Only an event that Nova itself refuses (an unknown instance)
// is logged, counted and dropped. After a crash a change may be reported twice, which is harmless.
//
// # The account
//
// It needs the role admin to find other projects' servers. Nova has announced that it will ask for the role service instead.
package nova
