// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package intake decides what is to be written for a machine that is enrolled, or taken over from Ironic.
//
// # Usage
//
// [Enroll] and [TakeOver] hold what a source knows against the [Records] of its node, and return the next [Stage]. A stage ends where
// the node has to wait for its BMC. Package ops checks and commits it. The outcome of the last stage is the verdict that every client shows.
//
// # Concurrency
//
// All functions are pure.
//
// # Failure
//
// The records alone show what is left to do, so the work may stop after any write and begin again. A machine in use is marked by the
// first write, and keeps that mark until its adoption has succeeded (F6).
//
//racelist:sequential
package intake
