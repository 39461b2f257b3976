// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package deployed runs a cluster of "ferrite serve" processes for the benches, and reads the CPU time that they use.
//
// # Usage
//
//	c, err := deployed.Start(ctx, deployed.Config{Binary: self, Dir: dir, Hosts: hosts, Founder: "bench", Data: folder, Secure: true})
//	defer c.Stop()
//	hosts, err := c.APIs(ctx) // the leader's first
//	before := c.CPU()
//
// The first conductor opens a data folder that a lone conductor has filled, and the others join it. All have the default settings, except
// that they send notifications and ask no BMC. Their logs, with the audit lines, go to files.
//
// StartEtcd runs a cluster of etcd, to which the cost of a change is compared.
//
// # Concurrency
//
// One goroutine uses a Cluster.
//
// # Failure
//
// A conductor that ends is reported with the last line of its log. The conductors end with the bench, however that ends. It needs Linux.
package deployed
