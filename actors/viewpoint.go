// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"ferrite/actors/internal/drivercheck"
	"ferrite/bmc"
	"ferrite/node"
)

// viewpoint asks a node's drivers as a conductor with certain hardware types and interfaces would. It sends nothing to a machine.
type viewpoint struct {
	*Fleet
	checks *drivercheck.Checks
}

// here is the viewpoint of this conductor, from which its actors decide.
func (f *Fleet) here() viewpoint { return viewpoint{f, &f.checks} }

// atOwner is the viewpoint of a node's owner, for the API's plans and checks. That conductor may have drivers that are disabled here (L4).
func (f *Fleet) atOwner(n *node.Node) viewpoint {
	if f.cfg.PolicyFor == nil {
		return f.here()
	}
	checks, policy := f.checks, f.cfg.PolicyFor(n, f.checks.Policy())
	checks.Policy = func() *node.Policy { return policy }
	return viewpoint{f, &checks}
}

func (f viewpoint) driver(n *node.Node, kind string) *bmc.Driver { return f.checks.Driver(n, kind) }

func (f viewpoint) policy() node.Policy { return *f.checks.Policy() }
