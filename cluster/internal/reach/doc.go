// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package reach finds out whether BMCs fail only for this conductor, and then drains it until they answer (S21).
//
// The evidence is an experiment: this conductor and its peers read the same BMC (compare.go). The ledger keeps the
// results by subnet, and the rule in verdict.go says whether to step aside. A BMC that fails for the peers too, now and
// then, is named instead.
//
// # Usage
//
//	var w reach.Watcher
//	handler = w.Serve(reader, handler)
//	go w.Run(ctx, cfg)
//	ignore := w.Excused(uuid, subnet, last)
//
// # Concurrency
//
// Excused and Report may be called from any goroutine, also without Run, and wait for no network.
//
// # Failure
//
// A peer that does not answer is no witness. Without witnesses, failed readings count as they do in a
// lone conductor. Nothing is stored. A wrong result moves nodes, or begins or delays a maintenance, and switches no machine.
package reach
