// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package preflight asks other servers about the files of a request's plan, before any machine is touched.
//
// # Usage
//
//	checker := &preflight.Checker{Planner: fleet, Drivers: driverByName, Find: find, Sources: []preflight.Source{glance}}
//	request, err := checker.Check(ctx, caller, n, request) // the result goes to the node's owner
//
// It decides nothing about a flow: flowplan.For says which files a request uses. A new kind of server is a Source.
//
// # Concurrency
//
// All methods may be called from any goroutine. They wait for other servers until their context ends.
//
// # Failure
//
// Only a server's explicit answer refuses a request, because a server that does not answer the conductor may answer the machine.
// A file that only the cleaning after a tear down needs fails that cleaning, and never keeps the instance from being removed.
//
// # Images
//
// An agent compares the checksum only after it has overwritten the disk, so the image of a rebuild is read first. A job, or all requests
// with one X-OpenStack-Request-Id, share one reading for up to an hour, unless the size, date or ETag of the file changes. A rebuild is
// also refused if its checksum is one of the last 32 that a named image has had at its URL.
//
// An image that does not fit is refused ahead only if the root disk is certain, because any other disk may have been replaced since the
// inspection. A config drive needs another 64 MiB. Compressed images, and those of Glance and registries, are checked once they are in the
// cache.
package preflight
