// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"errors"
	"net/http"
	"runtime/debug"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/internal/replica"
	"ferrite/httpapi/internal/router"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// Handler answers one request.
func (s *Server) Handler(ctx *fasthttp.RequestCtx) {
	if s.leaving.Load() {
		defer ctx.SetConnectionClose()
	}
	if s.internal(ctx) {
		return
	}
	start := time.Now()
	r := s.requests.Get().(*request)
	r.conn = limits.ConnOf(ctx.Conn())
	r.conn.Begin()
	r.ctx, r.route, r.user, r.userID, r.node, r.params = ctx, nil, "", "", "", r.params[:0]
	r.version, r.unchanged, r.untracked, r.via = wire.Version{Minor: wire.MinMinor}, false, "", auth.Identity{}
	r.id = newRequestID()
	r.global = callersID(&ctx.Request.Header, r.id)
	r.base = s.base(ctx)
	r.parseQuery()
	defer s.finish(r, start)
	var err error
	r.body, err = r.conn.ReadBody(ctx, r.body)
	if r.unread = errors.Is(err, limits.ErrLargeBody); err == nil || r.unread {
		err = s.answerConditional(r)
	}
	if err != nil {
		r.fail(err)
	}
}

// finish ends a request, one that panicked included.
func (s *Server) finish(r *request, start time.Time) {
	if p := recover(); p != nil {
		s.cfg.Logger.Error("panic in a request handler", "request_id", r.id, "method", r.method(), "path", r.loggedPath(), "panic", p, "stack", string(debug.Stack()))
		r.ctx.Response.ResetBody()
		r.fail(&wire.Refusal{Status: http.StatusInternalServerError, Text: "Internal error, request " + r.id + ": the conductor's log has the details."})
	}
	r.leave()
	r.endLargeBody()
	r.chargeAnswer()
	r.header("Openstack-Request-Id", r.id)
	r.header("x-openstack-request-id", r.id)
	s.audit(r)
	if s.cfg.Observe != nil {
		name := "none"
		if r.route != nil {
			name = r.route.label
		}
		s.cfg.Observe(name, r.ctx.Response.StatusCode(), time.Since(start)-r.polled)
	}
	r.polled = 0
	if r.ctx.Request.ResetBody(); !limits.Reusable(r.body) {
		r.body = nil
	}
	r.ctx, r.route, r.conn, r.page = nil, nil, nil, nil
	r.key, r.receipt, r.asOf = nil, nil, nil
	s.requests.Put(r)
}

// ofAgents are the resources that need no authentication: agents have tokens of their own (spec api-rules.md).
var ofAgents = map[string]bool{"lookup": true, "heartbeat": true, "continue_inspection": true}

// isPublic reports whether a path below /v1 needs no credentials.
func isPublic(segs []string) bool {
	if len(segs) > 1 && segs[0] == "x" {
		isLogout := len(segs) == 2 && segs[1] == "logout"
		return isLogout || isJoin(segs) || segs[1] == "oidc"
	}
	return ofAgents[segs[0]] || segs[0] == vncPath
}

// answer runs the request pipeline: origin, auth, version, route, read index, policy, handler.
func (s *Server) answer(r *request) error {
	path := r.path()
	segs, ok := router.Split(path)
	if !ok {
		return routing(http.StatusBadRequest, "The path has a broken escape.")
	}
	if !r.readable(segs) {
		return routing(http.StatusBadRequest, "The path or the query is not UTF-8.")
	}
	if r.ctx.IsOptions() {
		r.empty(http.StatusOK)
		return nil
	}
	root := len(segs) == 0
	v1 := len(segs) > 0 && segs[0] == "v1"
	if v1 {
		segs = segs[1:]
	}
	if len(segs) > 0 { // any site may link to the version documents
		if err := s.auth.CheckSite(r.ctx, r.base); err != nil {
			return err
		}
	}
	if err := s.authenticate(r, len(segs) == 0 || (v1 || segs[0] == vncPath) && isPublic(segs)); err != nil {
		return err
	}
	if err := s.negotiate(r, root || v1 && len(segs) == 0); err != nil {
		return err
	}
	if root {
		return s.rootDocument(r)
	}
	if len(segs) == 0 {
		return s.v1Document(r)
	}
	if err := s.refuseAgents(segs[0]); err != nil {
		return err
	}
	t, err := s.match(r, segs)
	if err != nil {
		return err
	}
	r.route = t
	if err := r.checkBody(); err != nil {
		return err
	}
	if err := s.begun(t); err != nil {
		return err
	}
	if !t.local && !r.confirmed {
		if err := s.fresh(r); err != nil {
			return err
		}
	}
	if !r.confirmed { // a person was judged without a leader, which may have come back with a block
		if err := r.recheck(); err != nil {
			return err
		}
	}
	if err := r.authorize(); err != nil {
		return r.replayOrRefuse(err)
	}
	if r.unread {
		if err := r.readLargeBody(); err != nil {
			return err
		}
	}
	if err := r.readKey(); err != nil {
		return err
	}
	if r.key != nil {
		return r.handleOnce()
	}
	return r.handle()
}

// errAbandoned refuses a change whose client may have gone on through another conductor, so that it would undo later ones.
var errAbandoned = &node.Error{
	Op: "request", Kind: node.Unavailable, Outcome: node.NotDone,
	Text: "The request was not carried out, because it has waited for long, and its client has closed the connection. Send it again.",
}

// handle runs the handler of an authorized request, in a work slot.
func (r *request) handle() (err error) {
	r.slot, err = r.s.gate.Enter(r.rank(), r.s.cfg.ReadWait)
	if err != nil {
		return err
	}
	if !r.ctx.IsGet() && r.conn.Abandoned() {
		return errAbandoned
	}
	if err := cmp.Or(r.readAsOf(), r.checkIfMatch()); err != nil {
		return err
	}
	return r.route.handle(r)
}

// negotiate reads the version headers and sets those of the reply.
func (s *Server) negotiate(r *request, document bool) error {
	h := &r.ctx.Request.Header
	v, err := wire.ParseVersion(string(h.Peek(wire.HeaderVersion)), string(h.Peek(wire.HeaderStandard)))
	r.header(wire.HeaderMinVersion, wire.VersionString(wire.MinMinor))
	r.header(wire.HeaderMaxVersion, wire.VersionString(wire.MaxMinor))
	if err != nil {
		if document {
			return &wire.Refusal{Status: http.StatusNotAcceptable, Text: err.Error()}
		}
		return routing(http.StatusNotAcceptable, err.Error())
	}
	r.version = v
	r.header(wire.HeaderVersion, wire.VersionString(v.Minor))
	r.view.Reset(v.Minor, r.base)
	return nil
}

// HeaderStale in a request asks for an answer from the local replica at once, even when it cannot be confirmed; in a response it gives the
// seconds since the last contact with the leader (R4).
const HeaderStale = replica.HeaderStale

// fresh waits until the local replica holds every write that was acknowledged before this request, or marks the answer as stale.
func (s *Server) fresh(r *request) error {
	stale, err := s.replica.Confirm(r.id, r.ctx.IsGet(), len(r.ctx.Request.Header.PeekCanonical([]byte(HeaderStale))) > 0)
	if stale != "" {
		r.header(HeaderStale, stale)
	}
	return err
}

// startTime is the usual upper bound of a startup.
const startTime = 5 * time.Second

// begun returns nil once the components that a request needs have started. It waits for a normal, short startup. A startup that waits for
// other conductors may take hours, and then begun fails at once.
func (s *Server) begun(t *route) error {
	if s.cfg.Waits == nil || t.always {
		return nil
	}
	needsDrivers := t.asks || t.plans
	reads := t.method == http.MethodGet && !needsDrivers && !t.local
	err := s.cfg.Waits(reads)
	if err == nil {
		return nil
	}
	end := time.Now().Add(min(cmp.Or(s.cfg.StartWait, startTime), startTime-time.Since(s.began)))
	for err != nil && time.Now().Before(end) && s.life.Err() == nil {
		time.Sleep(50 * time.Millisecond)
		err = s.cfg.Waits(reads)
	}
	return err
}
