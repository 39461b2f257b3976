// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package httpapi answers OpenStack Ironic's Bare Metal API v1 over HTTP: it reads from the local replica, hands every change to the node's
// owner, and formats the response as Ironic does.
//
// # Usage
//
//	s := httpapi.New(httpapi.Config{Commands: fleet, Store: store, Hardware: drivers, Members: view})
//	go s.Serve(listener)
//	...
//	err := s.Shutdown(ctx)
//
// Each endpoint is one row (type route) in the file of its handler: method, path, minimum microversion, policy rule, handler, summary and
// schemas. Tables in package wire define the fields of nodes and ports.
//
// # Concurrency
//
// A Server serves any number of connections; a handler runs in its connection's goroutine. Nothing that a handler reads
// is written to: stored values are immutable. Package internal/limits lists the bounds on what clients can consume.
//
// # Failure
//
// Errors from lower layers are *node.Error; one table in package ops turns their Kind into a status. A read that cannot be confirmed within 2
// s is 503 with Retry-After (R4). A panic is 500 and a log line; the process survives.
package httpapi
