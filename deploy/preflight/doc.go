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
package preflight
