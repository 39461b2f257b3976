// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"net/netip"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth"
	"ferrite/internal/keystone"
	"ferrite/node"
	"ferrite/policy"
)

// ReadRoles reads a file of user:role lines.
func ReadRoles(file string) (policy.Assignments, error) { return auth.ReadRoles(file) }

// strategy is the one place that chooses among the methods of authentication.
func (c *Config) strategy() (*auth.Strategy, error) {
	switch {
	case c.Tokens != nil:
		return auth.Keystone(c.Tokens, c.ServiceProject, c.Logger), nil
	case c.HtpasswdFile != "":
		return auth.Basic(c.HtpasswdFile, c.RolesFile, c.Keys, c.Logger)
	}
	return auth.None(c.PublicEndpoint, c.Hosts), nil
}

// authenticate sets the request's caller. The policy does not restrict public routes, which check agent tokens themselves.
func (s *Server) authenticate(r *request, public bool) error {
	r.who, r.token, r.expires, r.calls = policy.SystemAdmin(), "", time.Time{}, keystone.AccessRules{}
	if !public {
		c, err := s.auth.Authenticate(auth.Credentials{Header: &r.ctx.Request.Header, From: remote(r.ctx), Path: r.ctx.URI().PathOriginal()})
		if r.who = c.Principal; err != nil {
			return err
		}
		r.user, r.userID, r.token, r.expires, r.calls = c.User, c.UserID, c.Token, c.Expires, c.Rules
		if c.Project != "" {
			r.tell("project", c.Project)
		}
		if c.Private {
			r.header("Cache-Control", "private")
		}
	}
	r.view.MayWrite = s.mayWrite(r.who)
	if !r.who.System {
		r.view.Redact = redactor(r.who, s.cfg.Reader)
	}
	return nil
}

// mayCall reports whether the access rules of the caller's token allow a call about a node, by its UUID or its name.
func (r *request) mayCall(method, before string, uuid, name, after string) bool {
	return !r.calls.Limited() || r.calls.Allow(method, before+uuid+after) || name != "" && r.calls.Allow(method, before+name+after)
}

// remote is the address that a request comes from.
func remote(ctx *fasthttp.RequestCtx) netip.Addr {
	a, _ := netip.AddrFromSlice(ctx.RemoteIP())
	return a
}

// logIn is POST /v1/x/login. It trades Basic credentials for a session cookie.
func logIn(r *request) error {
	if err := r.checkSessions(); err != nil {
		return err
	}
	cookie, err := r.s.auth.Sessions.Open(&r.ctx.Request.Header, r.user, r.s.cfg.TLS != nil)
	if err != nil {
		return err
	}
	r.header("Set-Cookie", cookie)
	return showCaller(r)
}

// logOut is POST /v1/x/logout. It needs no credentials, so a user who has lost all roles can still sign out.
func logOut(r *request) error {
	if err := r.checkSessions(); err != nil {
		return err
	}
	cookie, user := r.s.auth.Sessions.End(&r.ctx.Request.Header, r.s.cfg.TLS != nil)
	r.user = user // for the audit line
	r.header("Set-Cookie", cookie)
	r.empty(http.StatusNoContent)
	return nil
}

func (r *request) checkSessions() error {
	if r.s.auth.Sessions == nil {
		return refuse(node.Forbidden, "This conductor has no sign-in: wanted auth_strategy http_basic, found %s.", r.s.auth.Name)
	}
	return r.allow()
}
