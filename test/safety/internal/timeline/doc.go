// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package timeline records what users have asked of each machine, what has gone wrong around it, and what it has seen.
//
// # Usage
//
//	log := timeline.New(machines)
//	log.Add(3, timeline.Fault{Of: "BMC", Text: "is dead for 5s"})
//	log.AddToAll(timeline.Rewound{...})
//	timeline.Print(os.Stdout, log.Of(3))
//
// # Concurrency
//
// All methods of a Log may be called from anywhere, also while a simulator is locked.
//
// # Failure
//
// Nothing can fail. A log stays in memory, and grows with the length of the run.
package timeline
