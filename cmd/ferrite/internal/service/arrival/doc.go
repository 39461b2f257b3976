// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package arrival turns the files of an Ironic site into those of each host of a new cluster.
//
// # Usage
//
//	plan := join.Plan{Hosts: hosts, User: "admin"}
//	report, err := arrival.Prepare(&plan, []string{"ironic.conf"})
//	err = plan.Write("ferrite-cluster")
//
// Each host gets Ironic's files as they are, and the drop-in that "ferrite config check" prints. Its ferrite.yaml names them, and
// overrides their addresses and paths.
//
// # Concurrency
//
// The package has no state.
//
// # Failure
//
// Prepare only reads. It refuses files with which a host would lose a restriction or a policy, or listen at another host's address.
package arrival
