// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package cinder is the storage interface "cinder": it attaches a node's volume targets in Cinder, and detaches them again.
//
// # Usage
//
//	descriptor := cinder.Describe(&cfg, servesBoot) // a line in package drivers
//
// Volumes are attached before an instance or its agent boots, and before an active node is switched on. They are detached at undeploy,
// and after a failed deployment. A power off detaches nothing: a detached volume could be deleted or given to another server, and Nova
// would lose the attachment that it has made before the deployment.
//
// Attaching has three parts, each with its own commit: the volumes are noted in driver_internal_info, their connections are opened and
// stored in the targets, and Cinder marks them as attached.
//
// # Concurrency
//
// The driver keeps nothing between calls, and is safe for concurrent use.
//
// # Failure
//
// No write is repeated blindly: after a lost answer, as after a takeover, the volume is read again and its status decides what is left
// to do. A part that gives up takes back its unfinished work. If Cinder is down even for that, the note remains for the next flow.
//
// # The account
//
// It needs the role admin to use other projects' volumes, and the role service to end an attachment that Nova has made.
package cinder
