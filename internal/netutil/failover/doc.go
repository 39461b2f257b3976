// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package failover sends an HTTP request to the first of several equivalent servers that takes it.
//
// # Usage
//
//	hosts, err := failover.Hosts(urls)
//	client := &http.Client{Transport: failover.New(transport, hosts)}
//
// # Concurrency
//
// The transport is safe for concurrent use. Each request starts at the server that answered last.
//
// # Failure
//
// A request that may have reached a server is repeated only if it is a GET, or if the server says that it has changed
// nothing. A request may take any time while its server answers probes. A stale answer is returned only if no other
// server is ready. When no server answers, the error names each.
package failover
