// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"

	"ferrite/internal/tokentext"
)

// audit logs one line per change: user, action, node and outcome. It omits bodies because they may hold secrets.
func (s *Server) audit(r *request) {
	switch r.method() {
	case http.MethodGet, http.MethodHead, http.MethodOptions:
		return
	}
	if r.unchanged {
		return
	}
	more, _ := r.ctx.UserValue(auditKey{}).([]any)
	r.auditLine(append([]any{
		"method", r.method(), "path", tokentext.Mask(r.path()),
		"node", r.node, "status", r.ctx.Response.StatusCode(), "request_id", r.id, "global_request_id", r.global,
	}, more...)...)
}

// auditLine logs what the caller did.
func (r *request) auditLine(what ...any) {
	line := []any{"user", cmp.Or(r.user, "anonymous")}
	if r.userID != "" {
		line = append(line, "user_id", r.userID)
	}
	if r.via.Token != "" {
		line = append(line, "creator", r.via.Creator)
	}
	r.s.cfg.Audit.Info("audit", append(append(line, "remote", r.ctx.RemoteAddr().String()), what...)...)
}

// auditKey is the key under which a request stores extra fields for its audit line.
type auditKey struct{}

// tell adds keys and values to the request's audit line. Nothing secret may be among them.
func (r *request) tell(args ...any) {
	more, _ := r.ctx.UserValue(auditKey{}).([]any)
	r.ctx.SetUserValue(auditKey{}, append(more, args...))
}
