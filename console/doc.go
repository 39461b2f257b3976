// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package console shares the serial line of each machine among its viewers, and records it.
//
// Each conductor runs one [Service]. The actor of a node calls Track, Open and Release, so the node's owner has a hub for it: the
// line, the recent output and the list of viewers. A hub has no goroutine, timer or file descriptor.
//
// A viewer on any conductor is a cursor that long-polls the owner's hub. Nothing is queued for it, so a slow viewer slows nobody.
// When the owner changes, the viewer polls the new one. Input is sent once and never repeated.
//
// Recordings stay on the conductor that made them, and readers ask all conductors. A failing disk stops the recording only.
//
// # Design
//
// A proxy to the owner's API would need its address, but a conductor may advertise only its load balancer. NATS is optional, and does not
// know the policy. Typing needs no permit, because the BMC takes input from one session, and a new owner closes the old one.
//
// Recordings are not compressed, so that grep can search them. The filter for escape sequences is our own. Unlike a conforming parser, it
// ends a control string at a newline, so that line noise cannot hide the rest of a log.
package console
