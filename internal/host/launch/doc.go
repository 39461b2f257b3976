// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package launch starts conductors for the demo, the benchmarks and the tests. It knows a conductor only as a process with flags, which may
// be of another release. Package launchtest ties such a process to a test.
//
// # Usage
//
//	all, err := launch.Cluster(keyFile, "127.0.0.1", "127.0.0.1", "127.0.0.1")
//	all[0].Dir = dir
//	p, err := launch.Start(launch.Command(binary, append([]string{"serve"}, all[0].Flags()...)...), "c1.log")
//	defer p.Kill()
//	err = launch.Await(ctx, time.Minute, isReady, p)
//
// # Concurrency
//
// All functions and methods may be called from any goroutine. Programs on one host do not get the same ports.
//
// # Failure
//
// A process dies with the program that has started it, however that ends. This needs Linux.
package launch
