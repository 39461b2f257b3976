// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"ferrite/httpapi/internal/jobs"
	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/internal/text/prose"
	"ferrite/internal/text/wording"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// jobPage is the default and the largest number of jobs or results in one answer.
const jobPage = 1000

// itemStates are the states of a node in a job that the API shows.
var itemStates = []inventory.ItemState{
	inventory.ItemPending, inventory.ItemRunning, inventory.ItemSucceeded, inventory.ItemFailed, inventory.ItemUnconfirmed, inventory.ItemSkipped,
}

// listJobs is GET /v1/x/bulk?state=&limit=, newest first. The number of kept jobs is bounded, so there is one page.
func listJobs(r *request) error {
	states, err := wordsArg(r, "state", inventory.JobRunning, inventory.JobCanceling, inventory.JobSucceeded, inventory.JobFailed, inventory.JobCanceled)
	if err != nil {
		return err
	}
	limit, err := r.intArg("limit", jobPage, 1, jobPage)
	if err != nil {
		return err
	}
	shown := []wire.Job{}
	for _, j := range r.s.cfg.Jobs.List() {
		if len(shown) < limit && r.reachesJob(j) && (states == nil || slices.Contains(states, j.State)) {
			shown = append(shown, wire.ShowJob(j))
		}
	}
	return r.marshal(http.StatusOK, map[string]any{"jobs": shown})
}

// showJob is GET /v1/x/bulk/{job}.
func showJob(r *request) error {
	job, err := r.theJob()
	if err != nil {
		return err
	}
	return r.marshal(http.StatusOK, wire.ShowJob(job))
}

// listJobNodes is GET /v1/x/bulk/{job}/nodes?state=&wave=&limit=&marker=; the marker is the index of the last node seen.
func listJobNodes(r *request) error {
	job, err := r.theJob()
	if err != nil {
		return err
	}
	states, err := wordsArg(r, "state", itemStates...)
	if err != nil {
		return err
	}
	limit, err := r.intArg("limit", jobPage, 1, jobPage)
	if err != nil {
		return err
	}
	marker, err := r.intArg("marker", -1, 0, job.Total-1)
	if err != nil {
		return err
	}
	wave, err := r.intArg("wave", 0, 1, job.Waves())
	if err != nil {
		return err
	}
	begin, end := 0, job.Total
	if wave > 0 {
		begin, end = job.WaveBegin(wave), job.WaveBegin(wave+1)
	}
	begin = max(begin, marker+1)
	results, err := r.s.cfg.Jobs.Results(job, begin, min(limit, end-begin), states...)
	if err != nil {
		return err
	}
	results = slices.DeleteFunc(results, func(x inventory.JobResult) bool { return x.Index >= end })
	nodes := make([]wire.JobNode, len(results))
	for i, x := range results {
		nodes[i] = wire.JobNode{Index: x.Index, UUID: x.UUID, Name: x.Name, State: x.State, Unchanged: x.Unchanged, Status: x.Status, Error: r.jobError(x), FinishedAt: x.FinishedAt}
		nodes[i].Code = cmp.Or(x.Code, errcode.ForResult(string(x.State), x.Status))
		nodes[i].Retry = errcode.RetryOf(nodes[i].Code)
		if words := wording.Phases(nodes[i].Error); words != nodes[i].Error {
			nodes[i].Message = words
		}
	}
	page := map[string]any{"nodes": nodes}
	if len(results) == limit && results[limit-1].Index < end-1 {
		next := url.Values{"limit": {strconv.Itoa(limit)}, "marker": {strconv.Itoa(results[limit-1].Index)}, "state": r.args("state"), "wave": r.args("wave")}
		page["next"] = r.base + "/v1/x/bulk/" + job.UUID + "/nodes?" + next.Encode()
	}
	return r.marshal(http.StatusOK, page)
}

// jobError redacts the error of an operation like the last_error that it quotes.
func (r *request) jobError(x inventory.JobResult) string {
	if f := redactedFields["last_error"]; x.Status == 0 && x.Error != "" && !f.rule.Allows(r.who, nodeTarget(r.s.cfg.Store, x.UUID)) {
		return strings.Trim(f.text, `"`)
	}
	return x.Error
}

// wordsArg reads a query argument that lists some of the allowed words, separated by commas.
func wordsArg[S ~string](r *request, name string, allowed ...S) (words []S, err error) {
	for _, list := range r.args(name) {
		for word := range strings.SplitSeq(list, ",") {
			if !slices.Contains(allowed, S(word)) {
				return nil, invalid("Invalid %s: wanted some of %s, found %.80q", name, prose.And(prose.Quoted(allowed)), word)
			}
			words = append(words, S(word))
		}
	}
	return words, nil
}

// intArg reads an integer query argument within bounds.
func (r *request) intArg(name string, absent, least, most int) (int, error) {
	text, ok := r.arg(name)
	if !ok {
		return absent, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < least || n > most {
		return 0, invalid("Invalid %s: wanted an integer from %d to %d, found %.80q", name, least, most, text)
	}
	return n, nil
}

func planRoutes() []route {
	job := openapi.Lazy(newJobSchema)
	plan := openapi.For[loss.Plan]("Plan")
	return []route{{
		method: post, path: "/x/plan", rule: policy.Must("bulk:create"), handle: showPlan, rank: node.RankBulk, // each node needs the rule of its request
		doc: openapi.Call("Show what a request would destroy", http.StatusOK, job, plan),
	}, {
		method: get, path: "/x/bulk/{job}/plan", rule: policy.Must("bulk:get"), handle: withJobs(strict(showJobPlan)), rank: node.RankBulk,
		doc: openapi.OK("Show what a job's request would destroy now", plan, "state", jobs.MixedModelsOption),
	}}
}

// showPlan is POST /v1/x/plan. It takes the body of a new job, and commits nothing.
func showPlan(r *request) error {
	args, err := r.jobArguments(newJobKeys...)
	if err != nil {
		return err
	}
	plan, err := r.s.jobs.Plan(r.caller(), args)
	if err != nil {
		return err
	}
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
	var mixed any
	if text, given := r.arg(jobs.MixedModelsOption); given {
		mixed = text
	}
	plan, err := r.s.jobs.PlanOf(r.caller(), job, states, mixed)
	if err != nil {
		return err
	}
	return r.document(plan)
}
