// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package tasks interprets what a BMC shows of its tasks, jobs and task monitors, and the messages in its answers.
//
// It does no IO and has no clock. What a series of observations proves is for the driver to decide (S17).
package tasks
