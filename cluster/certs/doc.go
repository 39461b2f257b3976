// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package certs issues a conductor's certificates from the cluster's authority, renews them, and warns before any certificate expires.
//
// # Usage
//
//	ca, err := certs.ReadAuthority("ca.pem", "ca.key")
//	peer, err := ca.Renewing(certs.Request{Name: "c1", Hosts: []string{"10.0.0.1"}, Lifetime: lifetime, Peer: true})
//	conn := tls.Server(raw, peer.TLS())
//
// # Concurrency
//
// All types are safe for concurrent use.
//
// # Failure
//
// Renewal needs neither disk nor network. It cannot outlast the authority, so Watch warns a month ahead and then daily.
//
// # Design
//
// Every conductor holds the authority's key. It already has the cluster key and all data, so that exposes little more, but one host cannot
// be revoked without replacing the authority. If the leader signed, renewal would need a quorum, and a quorum needs valid certificates. An
// authority derived from the cluster key would change with each rotation.
package certs
