// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops/namedimages"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/internal/receipts"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
	"ferrite/node/inventory/wire"
)

// Jobs stores bulk jobs; bulk.Jobs implements it and documents the methods.
type Jobs interface {
	Create(ctx context.Context, job *inventory.Job, body string, targets []inventory.JobTarget, receipt *node.Receipt) error
	Cancel(ctx context.Context, id, reason string) (*inventory.Job, error)
	Get(id string) (*inventory.Job, bool)
	List() []*inventory.Job
	Body(id string) (string, bool)
	Results(job *inventory.Job, from, limit int, states ...inventory.ItemState) ([]inventory.JobResult, error)
}

func jobRoutes() []route {
	progress, results := openapi.For[wire.Job]("Job"), openapi.Object("nodes!", openapi.Array(openapi.For[wire.JobNode]("JobNode")), "next", "string")
	return []route{{
		method: post, path: "/x/bulk", rule: policy.Must("bulk:create"), handle: withJobs(createJob), rank: node.RankBulk, // each request of a job passes its own rule
		doc: openapi.Call("Start a bulk job", http.StatusAccepted, openapi.Lazy(newJobSchema), progress),

		keyed: true, replay: replayJob,
	}, {
		method: get, path: "/x/bulk", rule: policy.Must("bulk:get"), handle: withJobs(strict(listJobs)),
		doc: openapi.OK("List bulk jobs", openapi.Object("jobs!", openapi.Array(progress)), "state", "limit"),
	}, {
		method: get, path: "/x/bulk/{job}", rule: policy.Must("bulk:get"), handle: withJobs(strict(showJob)),
		doc: openapi.OK("Show a job's progress", progress),
	}, {
		method: get, path: "/x/bulk/{job}/nodes", rule: policy.Must("bulk:get"), handle: withJobs(strict(listJobNodes)), rank: node.RankBulk,
		doc: openapi.OK("List a job's results by node", results, "state", "limit", "marker"),
	}, {
		method: post, path: "/x/bulk/{job}/cancel", rule: policy.Must("bulk:cancel"), handle: withJobs(cancelJob), rank: node.RankCommand,
		doc: openapi.Call("Cancel a job", http.StatusAccepted, nil, progress),
	}, {
		method: post, path: "/x/bulk/{job}/retry", rule: policy.Must("bulk:create"), handle: withJobs(retryJob), rank: node.RankBulk,
		doc: openapi.Call("Retry the failed nodes of a job", http.StatusAccepted, openapi.Object(append(jobOptionMembers(), mixedModelsOption, "bool")...), progress),

		keyed: true, replay: replayJob,
	}}
}

// withJobs hides a route of a server that has no jobs.
func withJobs(handle func(*request) error) func(*request) error {
	return func(r *request) error {
		if r.s.cfg.Jobs == nil {
			return errNoRoute
		}
		return handle(r)
	}
}

// createJob is POST /v1/x/bulk.
func createJob(r *request) error {
	args, err := r.jobArguments("selector", "verb", "target", "args", "patch")
	if err != nil {
		return err
	}
	job := &inventory.Job{Spec: inventory.JobSpec{DefaultPace: true, MaxFailures: -1, Wait: true}}
	body, err := parseJobAction(&job.Spec, args)
	if err != nil {
		return err
	}
	if err := r.prepareJob(job, body, args); err != nil {
		return err
	}
	text, err := param.String(args, "selector")
	if err != nil {
		return err
	}
	targets, err := r.selectTargets(&job.Spec, text)
	if err != nil {
		return err
	}
	return r.startJob(job, body, targets, args)
}

// retryJob is POST /v1/x/bulk/{job}/retry: a new job for the failed and skipped nodes. It leaves unconfirmed nodes out
// because their operation may have run.
func retryJob(r *request) error {
	args, err := r.jobArguments(mixedModelsOption)
	if err != nil {
		return err
	}
	old, err := r.theJob()
	switch {
	case err != nil:
		return err
	case !old.State.Finished():
		return errcode.Mark(errcode.Busy,
			refuse(node.Conflict, "Job %s is %s: wait until it has finished, or cancel it.", old.UUID, old.State))
	case hidesBody(old.Spec) && !r.created(old):
		// The body is never shown, so another user would lend their rights to a request that they cannot read.
		return refuse(node.Forbidden, "Only its creator may retry a %s job: create a new job.", old.Spec.Verb)
	}
	results, err := r.s.cfg.Jobs.Results(old, 0, old.Total, inventory.ItemFailed, inventory.ItemSkipped)
	if err != nil {
		return err
	}
	var targets []inventory.JobTarget
	for _, x := range results {
		if x.UUID != "" {
			targets = append(targets, x.JobTarget)
		}
	}
	body, ok := r.s.cfg.Jobs.Body(old.UUID)
	if !ok || len(targets) == 0 {
		return refuse(node.Conflict, "Job %s has no failed or skipped node to retry.", old.UUID)
	}
	body, err = retryBody(old.Spec, body, args[mixedModelsOption])
	if err != nil {
		return err
	}
	job := &inventory.Job{Spec: old.Spec}
	if err := r.prepareJob(job, body, args); err != nil {
		return err
	}
	if !job.Spec.DryRun { // a dry run must not use up the one retry
		job.RetryOf = old.UUID
	}
	return r.startJob(job, body, targets, args)
}

// hidesBody reports whether a job's request has more in it than the job shows.
func hidesBody(spec inventory.JobSpec) bool {
	return spec.Verb == inventory.JobPatch || spec.Verb == inventory.JobProvision
}

// created reports whether the caller is the creator of a job. Jobs of earlier versions and of http_basic users have a name only.
func (r *request) created(job *inventory.Job) bool {
	if job.Project != r.who.Project {
		return false
	}
	if caller := callerOf(job); caller.UserID != "" {
		return caller.UserID == r.userID
	}
	return job.User == r.user
}

// jobArguments reads the body of a request that starts a job. It may have the options of every job and the given keys.
func (r *request) jobArguments(keys ...string) (map[string]any, error) {
	if err := r.allow(); err != nil {
		return nil, err
	}
	return r.arguments(slices.Concat(keys, jobOptions)...)
}

// prepareJob applies the options to a job and makes the caller its creator.
func (r *request) prepareJob(job *inventory.Job, body string, args map[string]any) error {
	if err := parseJobOptions(&job.Spec, args); err != nil {
		return err
	}
	if err := r.requireJobsRisk(job.Spec, body); err != nil {
		return err
	}
	setPace(&job.Spec, args)
	job.UUID = uuid.NewString()
	if v := args["uuid"]; v != nil { // lets a client repeat a POST whose answer was lost
		id, _ := v.(string)
		if !wire.IsUUID(id) {
			return invalid("Invalid uuid: wanted a UUID, found %s", wire.Shown(v))
		}
		job.UUID = strings.ToLower(id)
		if _, exists := r.s.cfg.Jobs.Get(job.UUID); exists { // it may have changed what its selector finds
			return errcode.Mark(errcode.JobExists, refuse(node.Exists, "A job with UUID %s already exists.", job.UUID))
		}
	}
	caller, err := json.Marshal(r.asCreator())
	if err != nil {
		return err
	}
	job.User, job.Project, job.Caller, job.RequestID = r.user, r.who.Project, string(caller), r.global
	return r.authorizeJob(job.Spec, body)
}

func (r *request) startJob(job *inventory.Job, body string, targets []inventory.JobTarget, args map[string]any) error {
	body, targets, err := r.baselineCreator().Prepare(&job.Spec, body, targets)
	if err != nil {
		return err
	}
	body, err = namedimages.Catalog{Store: r.s.cfg.Store}.Pin(body)
	f, wanted := forecast{r: r, spec: job.Spec, body: body}, hardware.UpdateOf(job.Spec, body)
	if wanted.Version() != "" {
		job.Spec.WantVersion()
	}
	machines := inventory.Machines{Find: f.find, ChildrenInUse: f.childrenInUse, Skips: wanted.Installed}
	if err := cmp.Or(err, r.checkJobCalls(job.Spec, targets), r.admitUpdate(job.Spec, body, targets, args, f.find), countInUse(&job.Spec, args, targets, machines)); err != nil {
		return err
	}
	if err := cmp.Or(r.authorizeDeploymentJob(job.Spec, body), f.checkReason(targets)); err != nil {
		return err
	}
	if err := checkWaves(job.Spec, args, len(targets), func() (*loss.Plan, error) { return f.plan(targets) }); err != nil {
		return err
	}
	if err := r.bindToSeen(&job.Spec, args, targets, machines); err != nil {
		return err
	}
	targets = r.arrange(&job.Spec, targets)
	r.tell("job", job.UUID, "action", job.Spec.Verb, "target", job.Spec.Target, "nodes", len(targets), "dry_run", job.Spec.DryRun)
	if err := r.storeJob(job, body, targets); err != nil {
		return err
	}
	r.location("/v1/x/bulk/" + job.UUID)
	return r.marshal(http.StatusAccepted, wire.ShowJob(job))
}

func (r *request) storeJob(job *inventory.Job, body string, targets []inventory.JobTarget) error {
	ctx, cancel := context.WithTimeout(context.Background(), r.s.cfg.CommandWait)
	defer cancel()

	if r.key == nil {
		return r.s.cfg.Jobs.Create(ctx, job, body, targets, nil)
	}
	receipt := r.key.Receipt(receipts.Answer{Location: "/v1/x/bulk/" + job.UUID, Created: job.UUID})
	return r.s.cfg.Jobs.Create(ctx, job, body, targets, receipt)
}

// cancelJob is POST /v1/x/bulk/{job}/cancel.
func cancelJob(r *request) error {
	if _, err := r.arguments(); err != nil {
		return err
	}
	job, err := r.theJob()
	if err != nil {
		return err
	}
	ctx, cancel := r.waitContext()
	defer cancel()
	if job, err = r.s.cfg.Jobs.Cancel(ctx, job.UUID, "canceled by "+cmp.Or(r.user, "an anonymous client")); err != nil {
		return err
	}
	return r.marshal(http.StatusAccepted, wire.ShowJob(job))
}

// reachesJob reports whether the route's rule covers a job. A job belongs to the project of its creator.
func (r *request) reachesJob(job *inventory.Job) bool {
	return r.route.rule.Allows(r.who, policy.Target{Owner: job.Project})
}

// theJob resolves the job in the request's path.
func (r *request) theJob() (*inventory.Job, error) {
	job, ok := r.s.cfg.Jobs.Get(strings.ToLower(r.param(0)))
	if !ok || !r.reachesJob(job) {
		return nil, refuse(node.NotFound, "Job %s could not be found.", r.param(0))
	}
	return job, nil
}
