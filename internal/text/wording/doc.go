// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package wording says in an operator's words what the identifiers of steps, operations and requests mean.
//
// # Usage
//
//	wording.Step("deploy.write_image")                           // writing the image
//	wording.Event("operation", "clean started, phase clean end") // cleaning started
//
// Records, Ironic's fields, notifications and JSON output keep the identifiers, because programs match on them. Only what is shown to a person
// goes through this package. The command line calls it, and the API calls it for
// the dashboard.
//
// # Concurrency
//
// The tables never change.
//
// # Failure
//
// What the tables lack, such as a site's own step, is returned as it is.
package wording
