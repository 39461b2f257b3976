// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package link slows down and counts the TCP traffic that one conductor of a bench receives from the others.
//
// # Usage
//
//	l := link.New(ownHost, slowHost, 20e6)
//	cfg.Cluster.Cable = l // in every conductor
//	sent := l.Bytes()     // the sum over all conductors is what the slow one was sent
//
// Each conductor limits the connections that it dials. The leader sends nearly everything, so its limit is that of the link.
//
// # Concurrency
//
// All methods may be called from any goroutine.
//
// # Failure
//
// Errors are those of the connections.
package link
