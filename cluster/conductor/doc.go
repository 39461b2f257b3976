// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package conductor wires store, actors, drivers, notifications and the HTTP front into one process; it is the only
// package that knows them all.
//
// # Usage
//
//	c, err := conductor.Start(ctx, cfg)
//	fmt.Println(c.APIURL(), c.NATSURL())
//	err = c.Shutdown(ctx)      // as on SIGTERM: readyz red, requests end, operations reach a safe point, sessions close
//
// # Concurrency
//
// Start returns when the API answers. Everything that it starts has ended when Shutdown returns. Several conductors may
// run in one process (tests, benches), each with a folder of its own.
//
// The API answers long before the start has ended. So what it calls is a method of core, which lacks the parts that start late and gets
// them only from an atomic pointer. A method of Conductor has them all. The compiler tells which of the two a new method needs.
//
// # Failure
//
// Start names the cause of its failure (a taken port, a folder in use, a wrong key) and leaves nothing running. A failure later that
// the process cannot survive (an fsync error) ends it; Failed reports anything else that stopped by itself.
//
// # Tests
//
// A test that waits for a timeout, an interval or a simulated machine wraps its body in onFakeClock (fakeclock_test.go). Its conductors
// and machines then share a network in memory and a fake clock, so the waits take no time and a busy host cannot make a timeout expire. A part
// that opens a connection needs a listener or a dialer in its Config for that, as Config.ListenTCP is.
//
// # Limits
//
// A request that waits for a silent BMC delays the exit after SIGTERM by up to graceful_shutdown_timeout. A connection that arrives
// just as the API's port closes can be reset.
package conductor
