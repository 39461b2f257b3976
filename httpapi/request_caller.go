// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"time"

	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/namedimages"
	"ferrite/node"
)

// newSite gives the operations their parts of the server.
func (s *Server) newSite() *ops.Site {
	c := &s.cfg
	return &ops.Site{
		Commands: c.Commands, Store: c.Store, Replica: s.replica, Hardware: c.Hardware, Members: c.Members, Preflight: c.Preflight,
		Images: namedimages.Catalog{Store: c.Store}, Quota: s.quota, Lookups: c.Lookups, Drift: c.Baselines, Audit: c.Audit,
		Obstacles: s.obstacleViewer, AutoCleans: c.AutoCleans, URLHosts: c.Guards.URLHosts, OwnAddresses: c.Guards.OwnAddresses,
		CommandWait: c.CommandWait, FailFlows: c.FailFlows, NameRequesters: c.NameRequesters, Keystone: c.Tokens != nil, Versions: c.Versions,
	}
}

// caller returns the sender of the request, for package ops.
func (r *request) caller() ops.Caller {
	return ops.Caller{Site: r.s.site, Origin: requestOrigin{r}, From: r.sender(), Who: r.who, Facts: r.facts, Token: r.token, Calls: r.calls, Meta: r.meta(), AsOf: r.asOf}
}

// headerAsOf has the as_of of the plan that a person has confirmed.
const headerAsOf = "Ferrite-As-Of"

// readAsOf sets r.asOf if the request has that header.
func (r *request) readAsOf() error {
	values := r.ctx.Request.Header.PeekAll(headerAsOf)
	if len(values) == 0 {
		return nil
	}
	planned, err := time.Parse(time.RFC3339Nano, string(values[0]))
	if err != nil {
		return invalid("Invalid %s: wanted the as_of of a plan, found %.80q.", headerAsOf, values[0])
	}
	r.asOf = &planned
	return nil
}

func (r *request) sender() ops.Sender {
	return ops.Sender{User: r.user, UserID: r.userID, Via: r.via, RequestID: r.id, GlobalID: r.global}
}

// meta returns what goes with the request's messages.
func (r *request) meta() node.Meta {
	meta := r.s.site.MetaOf(r.sender(), r.who, string(r.ctx.RemoteIP()))
	meta.Minor, meta.Rank, meta.If, meta.Batch, meta.Receipt = r.minor(), r.rank(), r.forwardedPrecondition(), r.inBatch(), r.receipt
	return meta
}

// do hands a message to the owner of a node.
func (r *request) do(nodeUUID string, m node.Msg) (any, error) {
	r.node, r.validator.once = nodeUUID, true
	return r.caller().Do(context.Background(), nodeUUID, m)
}

// ask is do for a reply of type T.
func ask[T any](r *request, nodeUUID string, m node.Msg) (T, error) {
	r.node, r.validator.once = nodeUUID, true
	return ops.Ask[T](context.Background(), r.caller(), nodeUUID, m)
}

// requestOrigin is a request as an ops.Origin.
type requestOrigin struct{ r *request }

func (o requestOrigin) Leave()           { o.r.leave() }
func (o requestOrigin) Tell(args ...any) { o.r.tell(args...) }
