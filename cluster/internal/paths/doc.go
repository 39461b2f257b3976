// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package paths probes every port of every other member, names the paths that are broken, and diverts requests around them (S20).
//
// # Usage
//
//	p := &paths.Prober{Name: name, View: view, Requests: router, Detours: second, Others: channels, Logger: log}
//	go p.Run(ctx)
//	broken := p.Broken()
//
// # Concurrency
//
// Broken may be called from any goroutine, and does not block.
//
// # Failure
//
// A probe needs both directions, so a broken path does not say at which end the fault is. A wrong result makes nothing unsafe: a request
// takes a detour, or is refused before it is sent.
package paths
