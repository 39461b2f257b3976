// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package model plays machines, their BMCs, parts, agents, installers and switch ports on a clock of its own, for the search of the rules.
//
// # Usage
//
//	w := new(model.World)
//	m := w.Add(model.Traits{}, site) // site answers what the machine asks of the conductors
//	m.SwitchOn()
//	for w.Next() {
//	}
//	breaches := laws.Judge(m.Index, w.Timeline(m))
//
// The model knows nothing of nodes. It draws no random numbers: a fault happens only where a story has armed it.
//
// # Concurrency
//
// There is none. One queue orders everything, so the same calls give the same timeline.
//
// # Failure
//
// A machine carries out every command, and records the harm. Its commands fail only by a fault, or where a real one would refuse them.
package model
