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
// # Copies from Ironic
//
// A copy is marked as in use if its node in Ironic is deployed, reserved, has a VIF, is in the middle of an operation, or is in adopt
// failed. A repeated import adds missing ports and marks, and writes the fields of nodes in enroll again, but removes nothing. A copy that
// was verified or adopted by hand still gets its instance. Of Ironic's later changes, it gets only an owner, resource_class,
// automated_clean or property that it lacks. A mark that a person has set or reworded stays. A node stays available only if Ferrite has not
// erased or deployed it since its verification.
//
//racelist:sequential
package intake
