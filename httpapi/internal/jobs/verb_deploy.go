// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"strings"

	"ferrite/deploy/instance"
	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/namedimages"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// DeploymentArg is the argument that makes a provision job a deployment, or a rebuild if that is its target.
const DeploymentArg = namedimages.DeploymentKey

// deploymentBody leaves "seen" out, which bindToSeen records in the job's targets.
func deploymentBody(target string, args map[string]any) (any, error) {
	q, err := ops.ParseInstallation(args[DeploymentArg], target == node.VerbRebuild, true)
	if err != nil {
		return nil, err
	}
	if len(args) > 1 || q.DryRun || node.VerbEvent(target) != node.VerbEvent(q.Verb()) {
		return nil, invalid(`A deployment needs the target "active" or "rebuild" and no other args. For a dry run, set the job's dry_run.`)
	}

	deployment, _ := args[DeploymentArg].(map[string]any)
	deployment = maps.Clone(deployment)
	delete(deployment, "seen")
	return map[string]any{"target": target, DeploymentArg: deployment}, nil
}

// deploymentIn returns the deployment or the rebuild in the body of a job's request; nil = it has none.
func deploymentIn(spec inventory.JobSpec, body string) (*instance.Request, error) {
	if spec.Verb != inventory.JobProvision {
		return nil, nil
	}
	args, err := wire.DecodeObject([]byte(body))
	if err != nil || args[DeploymentArg] == nil {
		return nil, err
	}

	q, err := ops.ParseInstallation(args[DeploymentArg], spec.Target == node.VerbRebuild, true)
	q.Found = cmp.Or(namedimages.PinnedIn([]byte(body)), q.Found)
	return &q, err
}

// authorizeDeployment refuses a token with access rules: they are not stored with the job, and checkCalls covers only one route (J4).
func (w work) authorizeDeployment() error {
	if q, _ := deploymentIn(w.spec, w.body); q != nil && w.c.Calls.Limited() {
		return refuse(node.Forbidden, "A token with access rules cannot deploy by a job: send one request for each node.")
	}
	return nil
}

// bindToSeen limits a new job to the machines in use that its creator has seen (J7). in is the request that creates it.
func (s *Service) bindToSeen(spec *inventory.JobSpec, in map[string]any, targets []inventory.JobTarget, machines inventory.Machines) error {
	args, _ := in["args"].(map[string]any)
	if args[DeploymentArg] == nil {
		return nil
	}
	q, err := ops.ParseInstallation(args[DeploymentArg], spec.Target == node.VerbRebuild, true)
	if err != nil || q.Seen == nil {
		return err
	}

	stated := spec.ExpectInUse
	machines.Skips = func(n *node.Node) bool { return !q.Seen.Covers(n) }
	err = spec.CountInUse(math.MaxInt, targets, machines)
	spec.ExpectInUse = cmp.Or(stated, new(len(q.Seen)))
	spec.OnlySeen = stated == nil
	return err
}

// install carries out the deployment or the rebuild of a job's node.
func (r nodeRequest) install(n *node.Node, q instance.Request) error {
	answer, err := r.c.Install(r.ctx, ops.Installation{Node: n.UUID, Request: q})
	switch {
	case err != nil || !answer.Unchanged:
		return err
	case q.SkipInstalled:
		return errUnchanged
	default: // the job would report a deployment that it has not made
		return errcode.Mark(errcode.AlreadyDeployed,
			ops.CannotInstall(q, n, errors.New("it is active with this image already")))
	}
}

// otherChecksum is the notice of a rebuild whose checksum is not that of its named image.
const otherChecksum loss.NoticeKind = "other_checksum"

// ofDeployment returns the loss of the message that a deployment or a rebuild would send.
func (w work) ofDeployment(n *node.Node) (loss.Loss, error) {
	q := *w.deployment
	q.Abridged = true
	answer, m, err := w.c.PlanInstallation(w.ctx, n, q)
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
	return w.ofMessage(asked, m)
}

// reservation says for whom a node is reserved that the job would deploy.
func (w work) reservation(n *node.Node) []loss.Notice {
	deploys := w.spec.Verb == inventory.JobProvision && node.VerbEvent(w.spec.Target) == node.VerbDeploy
	if !deploys || !instance.Reserved(n) {
		return nil
	}

	holder := "for instance " + n.InstanceUUID
	if allocation, found := persistence.One[inventory.Allocation](w.c.Store, n.AllocationUUID); found {
		holder = "by allocation " + allocation.UUID
		if allocation.Name != "" && policy.Must("allocation:get").Allows(w.c.Who, policy.Target{Owner: allocation.PlacedOwner}) {
			holder = "as " + allocation.Name
		}
	}
	return []loss.Notice{{Kind: instance.ReservedNotice, Text: "It is reserved " + holder + "."}}
}
