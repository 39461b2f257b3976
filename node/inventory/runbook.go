// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"cmp"
	"slices"
	"time"

	"ferrite/node"
)

// Runbook is a named list of steps for cleaning and service, for nodes that have one of its traits (spec api-endpoints.md, runbooks; flows.md).
type Runbook struct {
	UUID           string
	Name           string          `patch:"name"` // unique
	Description    string          `patch:"description"`
	Steps          []node.StepSpec `patch:"steps"`           // Priority is the wire's order
	DisableRamdisk bool            `patch:"disable_ramdisk"` // the steps need no agent
	Public         bool            `patch:"public"`
	PlacedOwner    string          `patch:"owner"` // the project that owns it
	Extra          map[string]any  `patch:"extra"`
	Traits         []string        `patch:"traits"` // sorted; empty = the runbook's name is its trait
	CreatedAt      time.Time
	UpdatedAt      time.Time

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// RunbookRules are the rules for runbooks.
var RunbookRules = resource(Resource[Runbook]{
	Object: "runbook", Title: "Runbook",
	Head:   func(x *Runbook) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
	Unique: func(x *Runbook) []string { return []string{"runbook/" + x.Name} },
	Taken:  map[string]string{"runbook": "A runbook with name %s already exists."},
	Settle: func(_ Around, x *Runbook) error { return checkSteps("runbook", x.Steps) },
})

// Fits reports whether the runbook may run on a node, which must have one of its traits.
func (x *Runbook) Fits(n *node.Node) bool {
	return slices.ContainsFunc(x.Wants(), func(t string) bool { return slices.Contains(n.Traits, t) })
}

// Wants are the traits of which a node needs one.
func (x *Runbook) Wants() []string {
	if len(x.Traits) == 0 {
		return []string{x.Name}
	}
	return x.Traits
}

// InOrder returns the steps in execution order.
func (x *Runbook) InOrder() []node.StepSpec {
	steps := slices.Clone(x.Steps)
	slices.SortStableFunc(steps, func(a, b node.StepSpec) int { return cmp.Compare(a.Priority, b.Priority) })
	return steps
}
