// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bootserver answers machines and BMCs from the node records: boot scripts, kernels, ISO images, disk images, firmware and installers.
//
// # Usage
//
//	s := &bootserver.Server{Config: cfg, Addr: listener.Addr(), Store: store, Keys: keys, Cache: cache, Logger: log}
//	go http.Serve(listener, s.Handler())
//	url, err := s.ImageURL(n, img) // for the node's agent
//
// The server keeps nothing per node but a count of what was read of an installer's CD, so any conductor answers a URL that another one has signed.
//
// # Concurrency
//
// A Server is safe for concurrent use.
//
// # Failure
//
// A URL works only while its node needs the file. A transient error is a 503, which agents and iPXE retry.
package bootserver
