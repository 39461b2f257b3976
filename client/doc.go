// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package client is a Go client of the Bare Metal API. The command, the provider, the benchmarks and the tests use it.
//
// It is the only package whose names stay compatible between releases, together with those of node and console/stream that it shows.
//
// # Usage
//
//	c := client.New("http://127.0.0.1:6385")
//	n, err := c.CreateNode(ctx, client.NewNode{Driver: "ipmi", Name: "r01n01", DriverInfo: info})
//	err = c.SetProvision(ctx, n.UUID, "manage")
//	n, err = c.WaitProvision(ctx, n.UUID, node.Manageable)
//	for n, err := range c.Nodes(ctx, client.Query{Detail: true}) { ... } // page by page
//
// Every request names one microversion, DefaultVersion unless WithVersion says otherwise. It works against Ironic too.
//
// # Concurrency
//
// A Client may be used from any number of goroutines; it keeps as many idle connections as WithConnections allows.
//
// # Failure
//
// A response of 400 and above is an *Error with the status, the text of the service and the request id, whichever of the
// API's four forms of error it came in. Requests that found the node locked (409) or the service short of workers (503)
// are retried only when WithRetry asks for it. The Wait calls end with an error that says what was wanted, what was
// found and the node's last_error, as soon as it is clear that the wanted state will not come.
//
// If the whole cluster honors idempotency keys, power and provision requests, deployments, jobs and allocations carry
// one, and are repeated for 20 seconds after a lost answer. A read whose answer is lost is sent up to six times.
//
// With several URLs, a request goes to the next conductor if one takes no connection within 3 seconds, or has no quorum.
// The client also leaves a conductor that answers nothing, not even /readyz, for about 6 seconds. A change that was already
// sent is then repeated only with its idempotency key, and otherwise fails with outcome_unknown.
package client
