// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package instance turns what a user wants installed into a node's fields and a config drive, or into an installer with its answers.
//
// # Usage
//
// [Request.Check] refuses what would be wrong for every node. [Request.Plan] applies the request to one [Machine], and returns the patch
// and the config drive for Ironic's two requests. The API's deployment in one step sends them, and so does the command line where it needs
// no such route. [Machine.CheckImage] is the part that the deploy driver also applies to a plain provision request.
//
// # Concurrency
//
// All functions are pure.
//
// # Failure
//
// Errors name the field and leave out the node. They never repeat a key or user data, which may be secret.
//
// # Rebuilds and addresses
//
// In a rebuild, only a serial number, WWN or path moves the system to another disk. A size, name or model must mean the disk of the last
// image.
//
// After a failed teardown, the old system may still use its address. No deployment gets that address until the machine is seen off, or its
// node is undeployed, rebuilt or deleted.
package instance
