// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rules says what happens next, given a node as it is and a message.
//
// # Usage
//
// Step is the entry point: node, environment and message go in, and a decision comes out. The caller (package actors) commits the
// decision to the log first, and only then runs its effects. The outcome of an effect comes back as another message. Time, randomness
// and settings arrive in node.Env.
//
//	d, err := rules.Step(env, n, node.SetPower{Target: node.PowerOn}) // what should happen
//	rev, err := store.Commit(ctx, tx(d))                              // it has happened
//	for _, e := range d.Effects { run(e) }                            // only now the outside world
//
// Each file's name begins with its subject, as in package node. Every message passes through core: core_dispatch.go names its rule,
// core_admit.go asks the gate, core_operations.go has a row for each operation, and core_resume.go takes over what a lost owner has left.
// record is about creating and patching a node, flow about provisioning, and step about the steps of a flow. power_sync.go carries out
// what package belief decides about a reading, and the firmware files do the same for package bmcwork.
// The stories in testdata/stories show each rule by example: read those first, and add one for each new rule.
//
// # Concurrency and failure
//
// The package is pure. A refused message yields a *node.Error, and the node stays as it was.
//
//racelist:sequential
package rules
