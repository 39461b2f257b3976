// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"strings"

	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/tokentext"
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
	line := ops.Line{Method: r.method(), Path: r.loggedPath(), Node: r.node, Status: r.ctx.Response.StatusCode(), Told: more}
	r.auditLine(auditFields(line, r.id, r.global)...)
}

// auditFields returns the keys and values that describe a change.
func auditFields(l ops.Line, id, globalID string) []any {
	fields := []any{"method", l.Method, "path", l.Path, "node", l.Node, "status", l.Status, "request_id", id, "global_request_id", globalID}
	return append(fields, l.Told...)
}

// loggedPath is the path without credentials. What people paste in place of a token's name may be a secret of any kind.
func (r *request) loggedPath() string {
	const tokens = "/x/tokens/"
	path := r.path()
	before, rest, found := strings.Cut(path, tokens)
	name, _, _ := strings.Cut(rest, "/")
	if isName := tokentext.ValidName(tokentext.NameIn(name)); found && !isName {
		return before + tokens + "******"
	}
	return tokentext.Mask(path)
}

// auditLine logs what the caller did.
func (r *request) auditLine(what ...any) {
	for i, value := range what {
		if text, ok := value.(string); ok {
			what[i] = tokentext.Mask(text)
		}
	}
	line := []any{"user", cmp.Or(r.user, "anonymous")}
	if r.userID != "" {
		line = append(line, "user_id", r.userID)
	}
	if r.via.Token != "" {
		line = append(line, "creator", r.via.Creator)
	}
	remote := "0.0.0.0:0"
	if r.job == nil {
		remote = r.ctx.RemoteAddr().String()
	}
	r.s.cfg.Audit.Info("audit", append(append(line, "remote", remote), what...)...)
}

// auditKey is the key under which a request stores extra fields for its audit line.
type auditKey struct{}

// tell adds keys and values to the request's audit line. Nothing secret may be among them.
func (r *request) tell(args ...any) {
	if r.job != nil {
		r.job.told = append(r.job.told, args...)
		return
	}
	more, _ := r.ctx.UserValue(auditKey{}).([]any)
	r.ctx.SetUserValue(auditKey{}, append(more, args...))
}
