// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package belief decides what Ferrite believes about the power of a machine, and what the power sync does about it.
//
// # Usage
//
// A node's record says that its machine is on or off. The power sync reads the machine again and again, and Judge
// compares each reading with the record. Begin there, in sync.go.
//
// Ten fields of the node say how far the recorded state can be trusted. Only this package writes them:
//
//	SyncFails              how many readings in a row have failed or differed         sync.go
//	Overdue, MayGoOffTill  a command has failed, but may still take effect            late.go
//	Copies                 a BMC may still hold a command, which may have succeeded   copies.go
//	WantedPower            a machine should be on or off, and is not                  wanted.go
//	OffWithParent          a child has lost its power with its parent                 parents.go
//	Unread, Doubted        the record may be older than the machine                   stale.go
//	Unproven               nobody has logged in at this address yet                   stale.go
//	Unwatched              somebody may have started the machine in its maintenance   stale.go
//
// It also counts how often the machine has switched itself off, in selfoff.go.
//
// Package rules reports what has happened, such as a failed command, a restore or a new address, by calling the
// function for that event. It also writes the history, the errors and the notifications that follow from a Verdict.
//
// # Concurrency and failure
//
// The package does no IO and sees no clock. Its functions change only the node that they are given, which is the
// rules' own copy. Nothing fails here.
package belief
