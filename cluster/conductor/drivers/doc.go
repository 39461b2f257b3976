// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package drivers lists the descriptors of all drivers, and derives from them every table of names that a conductor needs.
//
// # Usage
//
//	list := cfg.Descriptors()       // for one conductor; its functions read cfg when they run
//	policy, catalog := list.Policy(), list.Catalog()
//	byName, err := list.Start(host)
//
// # Concurrency
//
// Tables are made anew by each call. Start is called once for each list.
//
// # Failure
//
// Start ends at the first driver that fails. The host stops what the earlier ones have begun.
package drivers
