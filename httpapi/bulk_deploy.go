// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"net/http"

	"ferrite/deploy/instance"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/namedimages"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence/clusterversion"
)

// deploymentArg is the argument that makes a provision job a deployment, or a rebuild if that is its target.
const deploymentArg = namedimages.DeploymentKey

// deploymentJobBody leaves "seen" out, which bindToSeen records in the job's targets.
func deploymentJobBody(target string, args map[string]any) (any, error) {
	q, err := ops.ParseInstallation(args[deploymentArg], target == node.VerbRebuild, true)
	if err != nil {
		return nil, err
	}
	if len(args) > 1 || q.DryRun || node.VerbEvent(target) != node.VerbEvent(q.Verb()) {
		return nil, invalid(`A deployment needs the target "active" or "rebuild" and no other args. For a dry run, set the job's dry_run.`)
	}

	deployment, _ := args[deploymentArg].(map[string]any)
	deployment = maps.Clone(deployment)
	delete(deployment, "seen")
	return map[string]any{"target": target, deploymentArg: deployment}, nil
}

// deploymentIn returns the deployment or the rebuild in the body of a job's request; nil = it has none.
func deploymentIn(spec inventory.JobSpec, body string) (*instance.Request, error) {
	if spec.Verb != inventory.JobProvision {
		return nil, nil
	}
	args, err := wire.DecodeObject([]byte(body))
	if err != nil || args[deploymentArg] == nil {
		return nil, err
	}

	q, err := ops.ParseInstallation(args[deploymentArg], spec.Target == node.VerbRebuild, true)
	q.Found = cmp.Or(namedimages.PinnedIn([]byte(body)), q.Found)
	return &q, err
}

// authorizeDeploymentJob refuses a token with access rules: they are not stored with the job, and checkJobCalls covers only one route (J4).
func (r *request) authorizeDeploymentJob(spec inventory.JobSpec, body string) error {
	if q, _ := deploymentIn(spec, body); q != nil && r.calls.Limited() {
		return refuse(node.Forbidden, "A token with access rules cannot deploy by a job: send one request for each node.")
	}
	return nil
}

// bindToSeen limits a new job to the machines in use that its creator has seen (J7). in is the request that creates it.
func (r *request) bindToSeen(spec *inventory.JobSpec, in map[string]any, targets []inventory.JobTarget, machines inventory.Machines) error {
	args, _ := in["args"].(map[string]any)
	if args[deploymentArg] == nil {
		return nil
	}
	q, err := ops.ParseInstallation(args[deploymentArg], spec.Target == node.VerbRebuild, true)
	if err != nil || q.Seen == nil {
		return err
	}

	stated := spec.ExpectInUse
	machines.Skips = func(n *node.Node) bool { return !q.Seen.Covers(n) }
	err = spec.CountInUse(math.MaxInt, targets, machines)
	spec.ExpectInUse = cmp.Or(stated, new(len(q.Seen)))
	spec.OnlySeen = stated == nil && r.s.has(clusterversion.UnstatedCount)
	return err
}

// installForJob carries out the deployment or the rebuild of a job's node, and returns the status.
func (r *request) installForJob(q instance.Request) (int, error) {
	n, err := r.theNode()
	if err != nil {
		return 0, err
	}

	answer, err := r.caller().Install(r.job.ctx, ops.Installation{Node: n.UUID, Request: q})
	switch {
	case err != nil || !answer.Unchanged:
		return http.StatusAccepted, err
	case q.SkipInstalled:
		return http.StatusNotModified, nil
	default: // the job would report a deployment that it has not made
		return 0, errcode.Mark(errcode.AlreadyDeployed,
			ops.CannotInstall(q, n, errors.New("it is active with this image already")))
	}
}
