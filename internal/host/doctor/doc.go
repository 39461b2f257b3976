// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package doctor checks a conductor's machine and reports problems with their remedies.
//
// # Usage
//
//	all := doctor.Folder("/var/lib/ferrite", 0, true)
//	all = append(all, doctor.Clock()...)
//	fmt.Println(doctor.Counted(all))
//
// Each check is a function that returns findings. Probe sends a BMC only unauthenticated commands: no session is opened, none
// of its slots is taken.
//
// # Concurrency
//
// All functions are safe for concurrent use.
//
// # Failure
//
// A check that cannot run yields a warning that says why. Nothing is changed but for one small file, which is
// written and removed again to time the disk.
package doctor
