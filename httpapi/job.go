// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"ferrite/httpapi/internal/jobs"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/internal/receipts"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// Jobs stores bulk jobs; bulk.Jobs implements it and documents the methods.
type Jobs interface {
	jobs.Store
	Create(ctx context.Context, job *inventory.Job, body string, targets []inventory.JobTarget, receipt *node.Receipt) error
	Cancel(ctx context.Context, id, reason string) (*inventory.Job, error)
	Continue(ctx context.Context, id string, wave int) (*inventory.Job, error)
	List() []*inventory.Job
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
		doc: openapi.OK("List a job's results by node", results, "state", "wave", "limit", "marker"),
	}, {
		method: post, path: "/x/bulk/{job}/cancel", rule: policy.Must("bulk:cancel"), handle: withJobs(cancelJob), rank: node.RankCommand,
		doc: openapi.Call("Cancel a job", http.StatusAccepted, nil, progress),
	}, {
		method: post, path: "/x/bulk/{job}/continue", rule: policy.Must("bulk:create"), handle: withJobs(continueJob), rank: node.RankCommand,
		doc: openapi.Call("Start the waiting wave of a job", http.StatusAccepted, openapi.Object("wave!", "int"), progress),
	}, {
		method: post, path: "/x/bulk/{job}/retry", rule: policy.Must("bulk:create"), handle: withJobs(retryJob), rank: node.RankBulk,
		doc: openapi.Call("Retry the failed nodes of a job", http.StatusAccepted, openapi.Object(append(jobOptionMembers(), jobs.MixedModelsOption, "bool")...), progress),

		keyed: true, replay: replayJob,
	}}
}

// newJobs gives package jobs its parts of the server.
func (s *Server) newJobs() *jobs.Service {
	c := &s.cfg
	service := &jobs.Service{
		Site: s.site, Auth: s.auth, Policy: s.policy.Load, Logger: c.Logger, Baselines: c.Baselines, Problems: c.Problems,
		Children: c.Children, Holders: c.Holders, DiskUsers: c.DiskUsers, LacksRamdisk: c.LacksRamdisk, TeardownWarnings: c.teardownWarnings,
	}
	if c.Jobs != nil { // plans work without them
		service.Jobs = c.Jobs
	}
	return service
}

// SendJobRequest implements bulk.Sender.
func (s *Server) SendJobRequest(ctx context.Context, job *inventory.Job, body string, target inventory.JobTarget, ticket node.Ticket) (status int, refusal *node.Error) {
	return s.jobs.Send(ctx, job, body, target, ticket)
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

// newJobKeys are the keys of a new job besides its options.
var newJobKeys = []string{"selector", "verb", "target", "args", "patch"}

// createJob is POST /v1/x/bulk.
func createJob(r *request) error {
	args, err := r.jobArguments(newJobKeys...)
	if err != nil {
		return err
	}
	draft, err := r.s.jobs.New(r.caller(), args)
	if err != nil {
		return err
	}
	return r.startJob(draft)
}

// retryJob is POST /v1/x/bulk/{job}/retry.
func retryJob(r *request) error {
	args, err := r.jobArguments(jobs.MixedModelsOption)
	if err != nil {
		return err
	}
	old, err := r.theJob()
	if err != nil {
		return err
	}
	draft, err := r.s.jobs.Retry(r.caller(), old, args)
	if err != nil {
		return err
	}
	return r.startJob(draft)
}

func (r *request) startJob(d *jobs.Draft) error {
	job, path := d.Job, "/v1/x/bulk/"+d.Job.UUID
	r.tell("job", job.UUID, "action", job.Spec.Verb, "target", job.Spec.Target, "nodes", len(d.Targets), "dry_run", job.Spec.DryRun)
	if r.key != nil {
		r.receipt = r.key.Receipt(receipts.Answer{Location: path, Created: job.UUID})
	}

	ctx, cancel := context.WithTimeout(context.Background(), r.s.cfg.CommandWait)
	defer cancel()
	if err := r.s.cfg.Jobs.Create(ctx, job, d.Body, d.Targets, r.receipt); err != nil {
		return err
	}
	r.location(path)
	return r.marshal(http.StatusAccepted, wire.ShowJob(job))
}

// jobArguments reads the body of a request that starts a job. It may have the options of every job and the given keys.
func (r *request) jobArguments(keys ...string) (map[string]any, error) {
	if err := r.allow(); err != nil {
		return nil, err
	}
	return r.arguments(slices.Concat(keys, jobs.Options)...)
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

// continueJob is POST /v1/x/bulk/{job}/continue.
func continueJob(r *request) error {
	args, err := r.arguments("wave")
	if err != nil {
		return err
	}
	job, err := r.theJob()
	if err != nil {
		return err
	}
	wave := 0
	if err := param.Int(args, "wave", 1, float64(job.Waves()), &wave); err != nil {
		return err
	}
	if wave == 0 {
		return invalid("The wave is missing: wanted the job's waiting_wave, so that a repeated request starts no second one.")
	}
	r.tell("job", job.UUID, "wave", wave)

	ctx, cancel := r.waitContext()
	defer cancel()
	if job, err = r.s.cfg.Jobs.Continue(ctx, job.UUID, wave); err != nil {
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
