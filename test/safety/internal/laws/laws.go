// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import "ferrite/test/safety/internal/timeline"

// Law is the number of an invariant.
type Law string

// The laws.
const (
	Data    Law = "H1"
	Power   Law = "H2"
	Flash   Law = "H3"
	Tenants Law = "H4"
	Writes  Law = "H5"
	Rest    Law = "H6"
	Work    Law = "H7"
	KeptOff Law = "H8"
	Stops   Law = "I1"
)

func (l Law) String() string {
	return string(l) + " (" + map[Law]string{
		Data:    "data is erased only on request, and a spared disk never",
		Power:   "a running system loses power only on request",
		Flash:   "power is not cut while flash is written",
		Tenants: "tenants are kept apart from us and from each other",
		Writes:  "no acknowledged write is lost",
		Rest:    "when the faults stop, everything comes to rest",
		Work:    "after an ordinary repair, a client of Ironic's API gets its work done",
		KeptOff: "nothing starts a machine while a stop stands, and afterwards exactly those run that were meant to",
		Stops:   "a machine whose identity has not changed is never stopped for it",
	}[l] + ")"
}

// Exception names a cause for which a breach fails no run; "" = none applies. docs/development/SEARCHES.md lists them.
type Exception string

// The exceptions.
const (
	DeployedSinceBackup Exception = "deployed since the backup"
	ChangedSinceBackup  Exception = "changed since the backup"
	UnansweredUpdate    Exception = "update without an answer"
	StartedByItself     Exception = "started by itself"
	OlderMember         Exception = "older member"
	Misled              Exception = "misled"
	NameOfTwoDisks      Exception = "name of two disks"

	// These excuse a stop, and never harm.
	OrderRewound Exception = "order across a rewind"
	OrderDoubted Exception = "doubt after a cold start"
)

// Breach is one event that a law forbids.
type Breach struct {
	Law       Law
	At        timeline.Time
	Since     timeline.Time // the beginning of its story
	What      string
	Exception Exception
}
