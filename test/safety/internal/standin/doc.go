// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package standin does for the rules what actors, drivers and the boot server do in a conductor, on the machines of package model.
//
// # Usage
//
//	site := standin.New(world)
//	n := site.Add(machine, spec)
//	site.Create(0, func(*node.Node) {})
//	err := site.Send(n, node.Meta{}, node.SetPower{Target: node.PowerOn})
//	for site.Failure == nil && world.Next() {
//	}
//
// It decides nothing that package node decides. It commits each decision, checks it with package promises, asks the gate before each
// command as an actor does, and compares what the command has done with what its effect declares. The drivers' Skills are the real ones,
// and so are the comparisons of identities and the binding of disks.
//
// # Concurrency
//
// There is none: everything runs from the world's queue.
//
// # Failure
//
// Site.Failure keeps the first broken promise.
package standin
