// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package certs watches the expiry of a conductor's certificates.
//
// # Usage
//
//	go certs.Watch(ctx, log, func() []certs.Expiry { return certs.Expiries(peer, api) })
//
// # Concurrency
//
// All functions are safe for concurrent use.
//
// # Failure
//
// An expired certificate cuts a conductor off, so Watch warns a month ahead and then daily.
package certs
