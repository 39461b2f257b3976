// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package pace decides how many nodes of one command or job are under way at once, and in which order they start.
//
// # Usage
//
// A node that is under way holds one of the places of a window. [For] gives the default [Pace] of a request, and [Chosen] that of a
// user who has set one. The caller keeps the window, and takes each node through a [Turn]:
//
//	turn := queue.Turn(subnet, freePlace)
//	defer turn.End()
//	turn.Begin(ctx)
//	for send() == atLimit && turn.AwaitRoom(ctx) {
//	}
//	turn.Accepted()
//	turn.Saw(state, maintenance, cleanStep) // for each later version of the node
//
// The window of a job that boots ramdisks is a [Window], which each node moves through its [Delivery].
//
// # Concurrency
//
// A Queue or a Window may be used by several goroutines, and a Turn or a Delivery by one at a time.
//
// # Failure
//
// Nothing fails, and nothing is stored. A wait ends with its context.
//
// # Design
//
// With one window for all work, a shutdown of 50,000 machines would take a day. So a node holds its place only while it uses what the
// window protects: the boot server, a breaker, or the time in which a mistake can show (J9).
//
// The window of machines that boot follows their load time, because each node's record has it, whichever conductor has served the ramdisk.
// A job can only decide when machines start, minutes before they download. So no window can protect its first machines, and the boot server
// reports a running download as a sign of life instead.
package pace
