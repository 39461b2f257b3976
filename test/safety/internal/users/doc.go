// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package users sends random requests through the public API and the command line, and records each with what its sender means by it.
//
// Each machine has a user who is its operator and its tenant, and each rack has an operator who starts jobs. Their errands come from the
// seed alone: a user does not know which of them a node's state allows, and goes on after a refusal. Timing decides only how far down
// that list a run gets, and a node that is found missing is enrolled again in between. Each pair of machines has a
// technician, who changes its hardware and then corrects its records. An unattended machine has only a client instead.
//
// # Usage
//
//	crowd := users.New(users.Config{...})
//	crowd.Act(ctx) // returns when ctx has ended and the last answer has come
//	// meanwhile, and until the last look: crowd.Repair(ctx, later, world.Pairs)
//	// meanwhile: crowd.Order(ctx, later)
//	crowd.Finish() // then crowd.End(i) for each machine
//
// # Concurrency
//
// Each user and technician has a goroutine, and one request under way.
//
// # Failure
//
// An error is an outcome like any other: a status below 500 is a refusal, and anything else leaves the outcome unknown.
package users
