// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package sso is a client of OpenID Connect issuers: it signs users in, by a browser or by the device flow, and verifies tokens.
// It says who somebody is, and nothing about rights.
//
// # Usage
//
//	c, err := sso.New(settings)                    // sends nothing: the issuer may be down
//	url, attempt, err := c.Start(ctx, redirect)    // keep the attempt, and send the browser to url
//	id, err := c.Finish(ctx, attempt, answer)
//	id, err := c.Verify(ctx, token, moreIssuers)
//
// # Concurrency
//
// A Client is safe for concurrent use. It keeps no sign-in, so another process can finish what one has started.
//
// # Failure
//
// Errors are *Error. Each call ends within Timeout.
package sso
