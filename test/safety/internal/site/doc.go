// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package site runs three real conductors, and does to them what hosts, networks, disks and operators do.
//
// # Usage
//
//	s := site.Start(t, site.Config{...})
//	s.Fail(ctx) // returns when ctx has ended and the cluster is whole again
//
// # Concurrency
//
// Only the test's goroutine may call Start and Fail. APIs, Boots and Command may be called from anywhere.
//
// # Failure
//
// A cluster that does not recover fails the test. Faults of networks and disks need an isolated process (package rig), and touch only
// what it has made. Without one they are left out, and the report says so.
package site
