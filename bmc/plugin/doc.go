// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package plugin makes a hardware type of each program in drivers_dir. docs/guides/DRIVERS.md has the protocol.
//
// # Usage
//
// [Describe] returns the driver. Its keys of driver_info are the same for all programs, so a conductor without a
// program can still place its nodes and seal their passwords. [Check] tries a program without a conductor.
//
// # Resting devices
//
// A device rests if two calls in a row for it end the program, fail slowly or fail with maybe_login: its calls then fail at once, so the other
// devices keep the program. For the power sync, the rest doubles up to four minutes. For a command it lasts at most 15 seconds, so that its
// retries reach the device. If the device answers for its other outlets, only the one outlet rests.
//
// # Concurrency
//
// A device gets one call at a time, and a program as many as it has asked for. Programs share nothing.
//
// # Failure
//
// A program that ends, hangs or prints no answer is restarted. That counts against a device only if it happens again
// while the program works for others (stalls.go).
//
// # Limits
//
// Each trial of a hanging device holds up a serial program until its timeout, or for 30 seconds. A program that stays broken fails
// the operations that need it. An outlet's name is not matched with its number, and a list is split only at commas, and only if its
// program says so. If a whole host is paused beyond a deadline, a tool that a fence agent has started may run for a moment.
package plugin
