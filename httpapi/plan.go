// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops/baselinejob"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
)

func planRoutes() []route {
	job := openapi.Lazy(newJobSchema)
	plan := openapi.For[loss.Plan]("Plan")
	return []route{{
		method: post, path: "/x/plan", rule: policy.Must("bulk:create"), handle: showPlan, rank: node.RankBulk, // each node needs the rule of its request
		doc: openapi.Call("Show what a request would destroy", http.StatusOK, job, plan),
	}, {
		method: get, path: "/x/bulk/{job}/plan", rule: policy.Must("bulk:get"), handle: withJobs(strict(showJobPlan)), rank: node.RankBulk,
		doc: openapi.OK("Show what a job's request would destroy now", plan, "state", mixedModelsOption),
	}}
}

// showPlan is POST /v1/x/plan. It takes the body of a new job, and commits nothing.
func showPlan(r *request) error {
	args, err := r.jobArguments("selector", "verb", "target", "args", "patch")
	if err != nil {
		return err
	}
	var spec inventory.JobSpec
	body, err := parseJobAction(&spec, args)
	if err != nil {
		return err
	}
	_ = parseJobOptions(&spec, args)      // the job reports a wrong option
	spec.DryRun = args["dry_run"] == true // it changes the sentences, and has BMCs asked for firmware writes
	if expected, stated := args["expect_in_use"].(float64); stated {
		spec.ExpectInUse = new(int(expected))
	}
	if err := r.authorizeJob(spec, body); err != nil {
		return err
	}
	text, err := param.String(args, "selector")
	if err != nil {
		return err
	}
	targets, err := r.selectTargets(&spec, text)
	if err != nil {
		return err
	}
	if body, targets, err = r.baselineCreator().Prepare(&spec, body, targets); err != nil {
		return err
	}
	plan, err := forecast{r: r, spec: spec, body: body}.plan(targets)
	if err != nil {
		return err
	}
	hasPace := args["wave_size"] != nil || args["concurrency"] != nil // a dialog asks for the losses before its user has chosen one
	if hasPace && plan.Refusal == "" {
		if err := checkWaves(spec, args, len(targets), func() (*loss.Plan, error) { return plan, nil }); err != nil {
			_, plan.Refusal = r.statusOf(err)
		}
	}
	plan.Warnings = append(plan.Warnings, baselinejob.Remarks(targets)...)
	plan.Warnings = append(plan.Warnings, reviewSelector(r.caller(), text)...)
	r.unchanged = true
	return r.document(plan)
}

// showJobPlan is GET /v1/x/bulk/{job}/plan?state=. Nothing is stored for it, so a dry run costs no more, whichever version runs it.
func showJobPlan(r *request) error {
	job, err := r.theJob()
	if err != nil {
		return err
	}
	states, err := wordsArg(r, "state", itemStates...)
	if err != nil {
		return err
	}
	if hidesBody(job.Spec) && !r.created(job) { // a refusal may quote the body
		return refuse(node.Forbidden, "Only its creator may see the plan of a %s job: ask for the plan of your own request.", job.Spec.Verb)
	}
	body, ok := r.s.cfg.Jobs.Body(job.UUID)
	if !ok && hidesBody(job.Spec) {
		return refuse(node.Conflict, "Job %s has succeeded, and its request is no longer stored: send the request to /v1/x/plan.", job.UUID)
	}
	var mixed any
	if text, given := r.arg(mixedModelsOption); given {
		mixed = text
	}
	body, err = retryBody(job.Spec, body, mixed)
	if err != nil {
		return err
	}
	if err := r.authorizeJob(job.Spec, body); err != nil {
		return err
	}
	results, err := r.s.cfg.Jobs.Results(job, 0, job.Total, states...)
	if err != nil {
		return err
	}
	targets := make([]inventory.JobTarget, len(results))
	for i, x := range results {
		targets[i] = x.JobTarget
	}
	plan, err := forecast{r: r, spec: job.Spec, body: body}.plan(targets)
	if err != nil {
		return err
	}
	return r.document(plan)
}
