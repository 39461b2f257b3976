// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package admin is what an operator sees of the cluster and does to it: members, owners, warnings; drain, cordon and evict.
//
// # Usage
//
//	httpapi.Config{Cluster: admin.API(func() admin.Conductor { ... })}
//
// # Concurrency
//
// It keeps no state. Each request works on a Conductor value of its own.
//
// # Failure
//
// Status answers without a quorum and during a start, and names what is missing. A change that would leave nodes without a conductor
// is refused.
package admin
