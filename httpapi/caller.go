// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"

	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/namedimages"
	"ferrite/node"
)

// newSite gives the operations their parts of the server.
func (s *Server) newSite() *ops.Site {
	c := &s.cfg
	return &ops.Site{
		Commands: c.Commands, Reader: c.Store, Hardware: c.Hardware, Drives: c.Store, Preflight: c.Preflight,
		Images: namedimages.Catalog{Store: c.Store}, Quota: s.quota, Served: c.Members.Served, AutoCleans: c.AutoCleans,
		URLHosts: c.Guards.URLHosts, OwnAddresses: c.Guards.OwnAddresses, CommandWait: c.CommandWait, FailFlows: c.FailFlows,
	}
}

// caller returns the sender of the request, for package ops.
func (r *request) caller() ops.Caller {
	_, meta := r.meta()
	return ops.Caller{Site: r.s.site, Origin: requestOrigin{r}, Who: r.who, Token: r.token, Calls: r.calls, Meta: meta}
}

// meta returns the context and the metadata of the request's messages.
func (r *request) meta() (context.Context, node.Meta) {
	return r.job.decorate(node.Meta{
		By: r.user, Caller: r.callerNumber(), RequestID: r.global, Minor: r.minor(), Rank: r.rank(), If: r.forwardedPrecondition(),
		Batch: r.inBatch(), Receipt: r.receipt, Requester: r.requester(),
	})
}

// requester returns the caller as notifications name it.
func (r *request) requester() node.Requester {
	if !r.s.cfg.NameRequesters {
		return node.Requester{}
	}
	return node.Requester{User: cmp.Or(r.userID, r.user), Project: cmp.Or(r.who.Project, r.who.Home.Project)}
}

// do hands a message to the owner of a node.
func (r *request) do(nodeUUID string, m node.Msg) (any, error) {
	r.node = nodeUUID
	r.validator.once = true
	r.tell(node.HandlingOf(m).Told...)

	ctx, _ := r.job.decorate(node.Meta{})
	return r.caller().Send(ctx, nodeUUID, m)
}

// requestOrigin is a request as an ops.Origin.
type requestOrigin struct{ r *request }

func (o requestOrigin) Leave()           { o.r.leave() }
func (o requestOrigin) Tell(args ...any) { o.r.tell(args...) }

func (o requestOrigin) Audit(l ops.Line) {
	if l.Err != nil {
		l.Status, _ = o.r.statusOf(l.Err)
	}
	o.r.auditLine(auditFields(l, o.r.id, o.r.global)...)
}

func (o requestOrigin) Refresh() error {
	_, err := o.r.s.replica.Confirm(o.r.id, false, false)
	return err
}
