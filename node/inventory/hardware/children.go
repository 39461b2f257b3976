// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"cmp"
	"time"

	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/node/inventory"
)

// An update of a parent takes the power from its children, so those in use need the same confirmation as an active node (J6).

const unconfirmedChildren = "child nodes in use would lose power; accept that with --allow active (confirm_active in the API)"

// AdmitChildren records in the targets of a new job which children in use the user has confirmed. The error names the parents that the
// job could not update. stopped returns the children in use that the update of a node would stop.
func AdmitChildren(targets []inventory.JobTarget, confirmed bool, stopped func(uuid string) []*node.Node) error {
	var refused []string
	for i := range targets {
		t := &targets[i]
		t.ActiveChildren = nil // a retry needs a confirmation of its own
		children := stopped(t.UUID)
		switch {
		case len(children) == 0:
		case confirmed:
			t.ActiveChildren = usedSince(children)
		default:
			refused = append(refused, cmp.Or(t.Name, t.UUID))
		}
	}
	if len(refused) == 0 {
		return nil
	}
	names := hostrange.Shorten(hostrange.Fold(refused), maxNames)
	return &node.Error{Op: "firmware", Kind: node.Conflict, Text: "No update was started. " + names + ": " + unconfirmedChildren + "."}
}

func usedSince(nodes []*node.Node) map[string]time.Time {
	since := make(map[string]time.Time, len(nodes))
	for _, n := range nodes {
		since[n.UUID] = n.ProvisionUpdatedAt
	}
	return since
}

// CheckChildren refuses the update of a job's node if it would stop a child in use that was not confirmed, or that may have got another
// instance since.
func CheckChildren(target inventory.JobTarget, stopped []*node.Node) error {
	for _, child := range stopped {
		since, confirmed := target.ActiveChildren[child.UUID]
		if !confirmed || !since.Equal(child.ProvisionUpdatedAt) {
			return &node.Error{Op: "firmware", Node: target.UUID, Kind: node.Conflict, Text: notUpdated(unconfirmedChildren)}
		}
	}
	return nil
}
