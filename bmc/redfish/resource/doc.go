// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package resource reads the JSON of Redfish: resources, links and error messages. A Reader follows links, by the
// requests that its user supplies.
//
// # Usage
//
//	system, err := resource.Parse(body)
//	mode := system.Text("Boot", "BootSourceOverrideMode")
//	bios := system.Link("Bios")
//
// # Concurrency
//
// An Object is a map that may be read from any goroutine. A Scanner serves one goroutine at a time.
//
// # Failure
//
// A property that is missing or has another type reads as zero, because vendors write "N/A" for numbers and objects for lists.
// Only invalid JSON and nesting beyond 64 levels are errors.
package resource
