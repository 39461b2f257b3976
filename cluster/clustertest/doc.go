// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package clustertest has in-memory networks for tests of several members in one process: Gossip for their metadata, Network for their
// calls. Every direction between two members can be cut. Both work in a synctest bubble.
//
// # Usage
//
//	gossip, network := clustertest.NewGossip(), clustertest.NewNetwork()
//	m, err := cluster.Join(cluster.Config{Member: me, Listen: "10.0.0.1:7946", Through: gossip.Listen})
//	calls, err := network.Listen("c1") // a cluster.Transport
package clustertest
