// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"runtime/debug"
	"time"

	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
	"ferrite/node/inventory/wire"
)

// errUnchanged says that a node has what the job wants.
var errUnchanged = errors.New("unchanged")

// nodeRequest is the request of a job to one node.
type nodeRequest struct {
	work
	*origin
	target  inventory.JobTarget
	created time.Time // when the job was
}

// origin is a job as an ops.Origin. It collects the audit line of one request.
type origin struct {
	line  ops.Line
	terms string
}

func (o *origin) Leave()                      {}
func (o *origin) Tell(args ...any)            { o.line.Told = append(o.line.Told, args...) }
func (o *origin) SelectedBy() (string, error) { return o.terms, nil }

// Send carries out a job's request for one node with the policy, the operation and the audit line of the single request, at the
// newest microversion (J4). It returns the status and the refusal, if any, whose Text is all that a client would read.
// The status 304 says that the node has what the job wants, and has got no request.
func (s *Service) Send(ctx context.Context, job *inventory.Job, body string, target inventory.JobTarget, ticket node.Ticket) (status int, refusal *node.Error) {
	stored := callerOf(job)
	lackedRules := s.Auth.LacksRules(stored.Via) // the file may be corrected while the rights are looked up
	from := ops.Sender{User: job.User, UserID: stored.UserID, Via: stored.Via, RequestID: job.RequestID, GlobalID: job.RequestID}
	o := &origin{terms: job.Spec.FieldTerms()}
	c := ops.Caller{Site: s.Site, Origin: o, From: from, Who: s.creatorOf(job, stored)}
	if c.Who.Project != "" {
		o.Tell("project", c.Who.Project)
	}
	c.Meta = s.Site.MetaOf(from, c.Who, "")
	c.Meta.Minor, c.Meta.Rank, c.Meta.Ticket, c.Meta.DryRun = wire.MaxMinor, node.RankBulk, ticket, job.Spec.DryRun
	c.Meta.Batch = isBatch(job.Spec, job.Total, job.RetryOf != "")
	r := nodeRequest{s.work(ctx, c, job.Spec, body), o, target, job.CreatedAt}

	defer func() {
		if p := recover(); p != nil {
			s.Logger.Error("panic in a request of a bulk job", "job", job.UUID, "node", target.UUID, "panic", p, "stack", string(debug.Stack()))
			status, refusal = http.StatusInternalServerError, &node.Error{Kind: node.Internal, Text: "Internal error: the conductor's log has the details."}
		}
		if !job.Spec.DryRun {
			o.Tell("job", job.UUID)
			o.line.Method, o.line.Path, o.line.Status = r.verb.method, "/v1/nodes/"+target.UUID+r.verb.below, status
			c.LogChange(from, "0.0.0.0:0", o.line)
		}
	}()

	err := r.authorizeNode()                             // R2: the runner has just committed or read the ticket, so the replica is fresh
	if c.Who.Role == policy.None && !from.Via.IsZero() { // the policy would say that the node does not exist
		err = refuse(node.Forbidden, "The job's creator %s has been revoked or blocked, or has no role any more. Start the job again as another caller.", job.User)
		if lackedRules || s.Auth.LacksRules(from.Via) { // the runner repeats the request for a while
			err = refuse(node.Unavailable, "The rights of the job's creator %s are not known, because oidc.roles_file cannot be used. Correct the file, and retry the job.", job.User)
		}
	}
	if err == nil {
		err = r.sendIfSelected()
	}
	return r.answer(err)
}

// answer returns the status and the refusal that the single request would have.
func (r nodeRequest) answer(err error) (status int, refusal *node.Error) {
	switch {
	case err == nil:
		return r.verb.status, nil
	case errors.Is(err, errUnchanged):
		return http.StatusNotModified, nil
	}

	refusal = &node.Error{Kind: node.Internal, Code: ops.CodeOf(err)}
	if cause, ok := errors.AsType[*node.Error](err); ok {
		refusal.Kind, refusal.InTransition, refusal.Limit = cause.Kind, cause.InTransition, cause.Limit
	}
	noHost := http.StatusBadRequest
	if r.verb.asks {
		noHost = http.StatusNotFound
	}
	status, refusal.Text = r.c.StatusOf(err, noHost)
	return status, refusal
}

// authorizeNode applies the verb's rule before anything else is checked (A1).
func (r nodeRequest) authorizeNode() error {
	if !ops.NodeMatters(r.c.Who) {
		return r.c.RequireSome(r.verb.rule)
	}
	_, err := r.allowedNode()
	return err
}

func (r nodeRequest) allowedNode() (*node.Node, error) {
	n := r.c.Lookup(r.c.Who, r.target.UUID)
	if n == nil {
		return nil, refuse(node.NotFound, "Node %s could not be found.", r.target.UUID)
	}
	r.line.Node = n.UUID
	return n, r.c.Require(r.verb.rule, ops.TargetOf(n))
}

// node reads the node anew, and checks that it may get the request.
func (r nodeRequest) node() (*node.Node, error) {
	n, err := r.allowedNode()
	if err == nil && r.verb.asks {
		err = r.c.Members.Served(n)
	}
	return n, err
}

// sendIfSelected sends the request only to a version of the node that satisfies the field terms (J5, J7). If an earlier copy
// of the request is what changed the node, the ticket is used and the runner cannot record this refusal (J1).
func (r nodeRequest) sendIfSelected() error {
	if n, ok := r.c.Store.Node(r.target.UUID); ok && r.spec.ExpectInUse != nil {
		if err := r.target.CheckChildren(r.childrenInUse(n)); err != nil {
			return err
		}
	}
	n, err := r.node()
	if r.terms == "" && !r.spec.UpdatesFirmware() && !r.spec.Counted() {
		if err != nil {
			return err
		}
		return r.verb.send(r, n)
	}

	_, matches, ofSelector := ops.SelectorFor(r.c.FieldsFor(r.c.Who), "* "+r.terms)
	if err := cmp.Or(ofSelector, err); err != nil {
		return err
	}
	update := r.firmwareWork()
	if update.Installed(n) && !r.target.First { // J8: a first machine that is skipped has tried nothing
		return errUnchanged
	}
	if !matches(n) {
		return refuse(node.PreconditionFailed, "Left out: the node no longer matches %.200q.", r.terms)
	}
	if err := r.spec.CheckCounted(n, r.target, r.created); err != nil {
		return err
	}
	if r.spec.UpdatesFirmware() {
		chosen, err := update.Request(r.c.Hardware.Drivers(), n, r.target)
		if err := cmp.Or(err, hardware.CheckChildren(r.target, r.stoppedInUse(n.UUID))); err != nil {
			return err
		}
		r.body = string(chosen)
	}

	r.c.Meta.If = ops.VersionOf(n)
	err = r.verb.send(r, n)
	if changed, ok := errors.AsType[*node.Error](err); ok && changed.Kind == node.PreconditionFailed {
		return refuse(node.Unavailable, "The node changed between the check of the selector and the request.") // the runner repeats both
	}
	return err
}

// targeted reads a body with a target. It refuses any other than the named arguments, which a later release may have stored.
func (r nodeRequest) targeted(names []string) (target string, args map[string]any, err error) {
	args, err = wire.DecodeObject([]byte(r.body))
	if err != nil {
		return "", nil, err
	}
	target, err = param.String(args, "target")
	return target, args, cmp.Or(param.Only(node.Without(args, "target"), names...), err)
}
