// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rules searches package node/rules for harm, on one thread and without any conductor (docs/development/SEARCHES.md).
//
// # Usage
//
//	go test ./test/safety/rules            # the same stories every time, for a few seconds
//	make safety-rules SEED=7 FOR=30m
//	make safety-totals                     # 10,000 fixed stories bound what no single one fails for
//	make safety-faults                     # each known fault is built in, and must be caught
//	make safety-mutants                    # each refusal of the gate is removed in turn
//
// It has only tests. Package plot draws and plays the stories, standin runs the rules, model plays the machines, and laws and promises judge.
//
// # Concurrency
//
// There is none. Its tests must not run in parallel, because some change the gate's table.
//
// # Failure
//
// A failure prints its seed, and the shortest story that was found for it. "make safety-rules SEED=n FOR=0" repeats it.
//
//racelist:sequential
package rules
