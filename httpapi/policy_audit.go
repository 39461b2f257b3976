// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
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
	r.auditChange(ops.Line{Method: r.method(), Path: r.loggedPath(), Node: r.node, Status: r.ctx.Response.StatusCode(), Told: more})
}

func (r *request) auditChange(l ops.Line) {
	r.s.site.LogChange(r.sender(), r.ctx.RemoteAddr().String(), l)
}

// auditLine logs what the caller did.
func (r *request) auditLine(what ...any) {
	r.s.site.Log(r.sender(), r.ctx.RemoteAddr().String(), what...)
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

// auditKey is the key under which a request stores extra fields for its audit line.
type auditKey struct{}

// tell adds keys and values to the request's audit line. Nothing secret may be among them.
func (r *request) tell(args ...any) {
	more, _ := r.ctx.UserValue(auditKey{}).([]any)
	r.ctx.SetUserValue(auditKey{}, append(more, args...))
}
