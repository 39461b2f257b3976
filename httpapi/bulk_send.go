// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"errors"
	"net/http"
	"runtime/debug"
	"strings"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// jobCall holds the extra state of a request that a bulk job sends.
type jobCall struct {
	ctx    context.Context // handlers take no context
	ticket node.Ticket
	dryRun bool
	told   []any // for its audit line

	returnsFree bool   // see JobSpec.ReturnsFreeNodes
	fieldTerms  string // of its selector
}

// decorate returns the context and the metadata for the command of a request. c is nil for a client's request.
func (c *jobCall) decorate(meta node.Meta) (context.Context, node.Meta) {
	if c == nil {
		return context.Background(), meta
	}
	meta.Ticket, meta.DryRun, meta.Rank = c.ticket, c.dryRun, node.RankBulk
	return c.ctx, meta
}

// jobRoute returns the route and the path of the single request that a job stands for.
func (s *Server) jobRoute(spec inventory.JobSpec, nodeUUID string) (*route, string) {
	method, path := http.MethodPut, "/nodes/"+nodeUUID
	switch spec.Verb {
	case inventory.JobPatch:
		method = http.MethodPatch
	case inventory.JobDelete:
		method = http.MethodDelete
	case inventory.JobMaintenance:
		if path += "/maintenance"; spec.Target == "off" {
			method = http.MethodDelete
		}
	default:
		path += "/states/" + spec.Verb
	}
	return s.routeAt(method, path), "/v1" + path
}

// authorizeJob refuses a job that the caller could not run on any node. SendJobRequest checks each node.
func (r *request) authorizeJob(spec inventory.JobSpec, body string) error {
	single, _ := r.s.jobRoute(spec, "{node}")
	rules := []*policy.Rule{single.rule}
	if spec.Verb == inventory.JobPatch {
		changes, err := wire.Nodes.ParsePatch([]byte(body), wire.MaxMinor)
		if err != nil {
			return err
		}
		rules = ops.PatchRules(changes)
	}
	for _, rule := range rules {
		if err := r.requireSome(rule); err != nil {
			return err
		}
	}
	return nil
}

// checkJobCalls refuses a job with a request that the access rules of the caller's token do not allow (J4). The rules never change, so they
// are not stored with the job.
func (r *request) checkJobCalls(spec inventory.JobSpec, targets []inventory.JobTarget) error {
	single, path := r.s.jobRoute(spec, "{node}")
	before, after, _ := strings.Cut(path, "{node}")
	for _, t := range targets {
		if t.UUID != "" && !r.mayCall(single.method, before, t.UUID, t.Name, after) {
			return refuse(node.Forbidden, "%s", auth.NoRuleFor(single.method, before+t.UUID+after))
		}
	}
	return nil
}

// jobCaller is what Job.Caller holds.
type jobCaller struct {
	policy.Principal
	UserID string        `json:",omitempty"`
	Via    auth.Identity `json:",omitzero"`

	// UnderFiles takes the place of Principal if policy files apply. Release 0.5.0 would ignore them, and so finds no role.
	UnderFiles *tokenHolder `json:",omitzero"`
}

type tokenHolder struct {
	policy.Principal
	Facts *policy.Token
}

// asCreator returns the caller as a job stores it.
func (r *request) asCreator() jobCaller {
	who := r.who
	if who.UnderFiles() {
		return jobCaller{UserID: r.userID, UnderFiles: &tokenHolder{who, r.facts}}
	}
	return jobCaller{Principal: who, UserID: r.userID, Via: r.via}
}

// callerOf returns a caller without any role if the job has none that can be read.
func callerOf(job *inventory.Job) (c jobCaller) {
	if jsonvalue.Decode([]byte(job.Caller), &c) != nil {
		return jobCaller{}
	}
	return c
}

// creatorOf returns the principal that a job acts as. Its user, person or API token is looked up again, so that a lost role or a
// revocation stops the job. A token of Keystone is not stored, so its roles stay as they were.
func (s *Server) creatorOf(job *inventory.Job, caller jobCaller) (who policy.Principal) {
	switch {
	case !caller.Via.IsZero():
		who, _ = s.auth.Present(caller.Via)
	case s.auth.Lookup != nil:
		who, _ = s.auth.Lookup(job.User)
	case caller.UnderFiles != nil:
		return s.policy.Load().Bind(caller.UnderFiles.Principal, caller.UnderFiles.Facts)
	default:
		who = caller.Principal
	}
	return s.policy.Load().Bind(who, nil)
}

// SendJobRequest sends a job's request to one node through the policy, the handler and the audit log of the single
// request, at the newest microversion (J4). It returns the status and the refusal, if any, whose Text is all that a client would read.
// The status 304 says that the node has what the job wants, and has got no request.
func (s *Server) SendJobRequest(ctx context.Context, job *inventory.Job, body string, target inventory.JobTarget, ticket node.Ticket) (status int, refusal *node.Error) {
	nodeUUID := target.UUID
	caller := callerOf(job)
	lackedRules := s.auth.LacksRules(caller.Via) // the file may be corrected while the rights are looked up
	r := &request{
		s: s, params: []string{nodeUUID}, version: wire.Version{Minor: wire.MaxMinor},
		id: job.RequestID, global: job.RequestID, user: job.User, userID: caller.UserID, via: caller.Via, who: s.creatorOf(job, caller),
		job: &jobCall{ctx: ctx, ticket: ticket, dryRun: job.Spec.DryRun, returnsFree: job.Spec.ReturnsFreeNodes()},
	}
	r.job.fieldTerms = job.Spec.FieldTerms()
	var path string
	r.route, path = s.jobRoute(job.Spec, nodeUUID)
	defer func() {
		if p := recover(); p != nil {
			s.cfg.Logger.Error("panic in a request of a bulk job", "job", job.UUID, "node", nodeUUID, "panic", p, "stack", string(debug.Stack()))
			status, refusal = http.StatusInternalServerError, &node.Error{Kind: node.Internal, Text: "Internal error: the conductor's log has the details."}
		}
		if !job.Spec.DryRun {
			r.tell("job", job.UUID)
			r.auditChange(ops.Line{Method: r.route.method, Path: path, Node: r.node, Status: status, Told: r.job.told})
		}
	}()
	r.view.Conductor = s.cfg.Members.OwnerOf
	r.view.Reset(wire.MaxMinor, "")
	err := r.authorize()                              // R2: the runner has just committed or read the ticket, so the replica is fresh
	if r.who.Role == policy.None && !r.via.IsZero() { // the policy would say that the node does not exist
		err = refuse(node.Forbidden, "The job's creator %s has been revoked or blocked, or has no role any more. Start the job again as another caller.", job.User)
		if lackedRules || s.auth.LacksRules(r.via) { // the runner repeats the request for a while
			err = refuse(node.Unavailable, "The rights of the job's creator %s are not known, because oidc.roles_file cannot be used. Correct the file, and retry the job.", job.User)
		}
	}
	if err == nil {
		status, err = r.handleIfSelected(job.Spec, body, target)
	}
	if err == nil {
		return status, nil
	}
	refusal = &node.Error{Kind: node.Internal, Code: ops.CodeOf(err)}
	if cause, ok := errors.AsType[*node.Error](err); ok {
		refusal.Kind, refusal.InTransition, refusal.Limit = cause.Kind, cause.InTransition, cause.Limit
	}
	status, refusal.Text = r.statusOf(err)
	return status, refusal
}

// handleIfSelected runs a job's request only on a version of the node that satisfies the field terms (J5, J7). If an earlier copy
// of the request is what changed the node, the ticket is used and the runner cannot record this refusal (J1).
func (r *request) handleIfSelected(spec inventory.JobSpec, body string, target inventory.JobTarget) (int, error) {
	if spec.ExpectInUse != nil {
		if n, ok := r.s.cfg.Store.Node(target.UUID); ok {
			if err := target.CheckChildren(forecast{r: r, spec: spec, body: body}.childrenInUse(n)); err != nil {
				return 0, err
			}
		}
	}
	terms := spec.FieldTerms()
	if terms == "" && !spec.UpdatesFirmware() && !spec.Counted() {
		return r.handleForJob(spec, body)
	}
	_, matches, err := ops.SelectorFor(r.s.site.FieldsFor(r.who), "* "+terms)
	if err != nil {
		return 0, err
	}
	n, err := r.theNode()
	if err != nil {
		return 0, err
	}
	work := r.s.firmwareWorkOf(spec, body)
	if work.Installed(n) && !target.First { // J8: a first machine that is skipped has tried nothing
		return http.StatusNotModified, nil
	}
	if !matches(n) {
		return 0, refuse(node.PreconditionFailed, "Left out: the node no longer matches %.200q.", terms)
	}
	if err := spec.CheckCounted(n, target); err != nil {
		return 0, err
	}
	if spec.UpdatesFirmware() {
		body, err = r.chooseUpdate(spec, body, work, n, target)
		if err != nil {
			return 0, err
		}
	}
	r.precondition = node.Precondition{Kind: uint8(persistence.KindNode), UUID: n.UUID, Version: n.Outer}
	status, err := r.handleForJob(spec, body)
	if changed := new(node.Error); errors.As(err, &changed) && changed.Kind == node.PreconditionFailed {
		return 0, refuse(node.Unavailable, "The node changed between the check of the selector and the request.") // the runner repeats both
	}
	return status, err
}

// handleForJob calls a job's operation, or the handler of the request of Ironic's API that the job stands for. It returns the status.
func (r *request) handleForJob(spec inventory.JobSpec, body string) (int, error) {
	deployment, err := deploymentIn(spec, body)
	if err != nil {
		return 0, err
	}
	if deployment != nil {
		return r.installForJob(*deployment)
	}

	_, path := r.s.jobRoute(spec, r.param(0))
	r.ctx = &fasthttp.RequestCtx{}
	r.ctx.Request.Header.SetMethod(r.route.method)
	r.ctx.Request.SetRequestURI(path)
	r.ctx.Request.SetBodyRaw([]byte(body))
	err = r.route.handle(r)
	return r.ctx.Response.StatusCode(), err
}
