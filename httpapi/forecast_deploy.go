// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"errors"
	"strings"

	"ferrite/deploy/instance"
	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// otherChecksum is the notice of a rebuild whose checksum is not that of its named image.
const otherChecksum loss.NoticeKind = "other_checksum"

// ofDeployment returns the loss of the message that a deployment or a rebuild would send.
func (f forecast) ofDeployment(n *node.Node) (loss.Loss, error) {
	ctx, _ := f.r.meta()
	q := *f.deployment
	q.Abridged = true
	answer, m, err := f.r.caller().PlanInstallation(ctx, n, q)
	if refusal, ok := errors.AsType[*node.Error](err); ok { // a plan groups the refusals that differ only in a UUID
		refusal.Text = strings.Replace(refusal.Text, " "+n.Name+": ", " "+n.UUID+": ", 1)
	}
	if err != nil {
		return loss.Loss{}, err
	}
	if answer.Unchanged {
		return loss.Of(n, gate.Reads), nil
	}

	asked := m.Changed(n)
	m.Changes, m.Configdrive = nil, nil // no loss depends on the drive, which would be packed for each node
	return f.ofMessage(asked, m)
}

// reservation says for whom a node is reserved that the job would deploy.
func (f forecast) reservation(n *node.Node) []loss.Notice {
	deploys := f.spec.Verb == inventory.JobProvision && node.VerbEvent(f.spec.Target) == node.VerbDeploy
	if !deploys || !instance.Reserved(n) {
		return nil
	}

	holder := "for instance " + n.InstanceUUID
	if allocation, found := persistence.One[inventory.Allocation](f.r.s.cfg.Store, n.AllocationUUID); found {
		holder = "by allocation " + allocation.UUID
		if allocation.Name != "" && policy.Must("allocation:get").Allows(f.r.who, policy.Target{Owner: allocation.PlacedOwner}) {
			holder = "as " + allocation.Name
		}
	}
	return []loss.Notice{{Kind: instance.ReservedNotice, Text: "It is reserved " + holder + "."}}
}
