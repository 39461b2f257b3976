// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/internal/auth/people"
	"ferrite/httpapi/internal/auth/signouts"
	"ferrite/httpapi/internal/auth/userfiles"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/internal/openstack/keystone"
	"ferrite/node"
)

// ReadRoles reads a file of user:role lines.
func ReadRoles(file string) (policy.Assignments, error) { return auth.ReadRoles(file) }

// ReadGrants reads the file oidc.roles_file.
func ReadGrants(s sso.Settings) (policy.Grants, error) { return auth.ReadGrants(s) }

// strategy is the one place that chooses among the methods of authentication.
func (s *Server) strategy() (*auth.Strategy, error) {
	switch c := &s.cfg; {
	case c.Tokens != nil:
		return auth.Keystone(c.Tokens, c.ServiceProject, c.Keys, s.signOuts(), c.Logger), nil
	case c.HtpasswdFile != "":
		return auth.Basic(auth.BasicConfig{
			UsersFile: c.HtpasswdFile, RolesFile: c.RolesFile, Signer: c.Keys, Logger: c.Logger, Replica: tokenReplica{s}, Company: c.Company,
			SignOuts: s.signOuts(), Tokens: apitoken.NewRegistry(c.Store, c.Lineage), People: people.NewRegistry(c.Store, c.Lineage),
			Cluster: userfiles.Cluster{Store: c.Store, Self: c.Members.Self, Peers: c.UserPeers, Keys: c.Keys},
		})
	default:
		return auth.None(c.PublicEndpoint, c.Hosts), nil
	}
}

func (s *Server) signOuts() *signouts.Registry {
	return signouts.New(s.cfg.Store, s.cfg.Lineage)
}

// admitSession refuses a session that has ended. It asks for the present, so that a sign-out holds from the next request on (A12).
func (s *Server) admitSession(c *auth.Caller) error {
	if c.Session == nil {
		return nil
	}
	if c.Via.Person == nil { // a person's check has asked already
		fresh, err := tokenReplica{s}.TryConfirm()
		if err != nil {
			return err
		}
		c.Fresh = fresh
	}
	if ended := s.auth.Ended(c.Session); ended != nil {
		return ended
	}
	return nil
}

// authenticate sets the request's caller. The policy does not restrict public routes, which check agent tokens themselves.
func (s *Server) authenticate(r *request, public bool) error {
	r.who, r.token, r.expires, r.calls = policy.SystemAdmin(), "", time.Time{}, keystone.AccessRules{}
	r.via, r.session, r.confirmed = auth.Identity{}, nil, false
	if !public {
		c, err := s.auth.Authenticate(auth.Credentials{Header: &r.ctx.Request.Header, From: remote(r.ctx), Path: r.ctx.URI().PathOriginal(), Query: r.ctx.QueryArgs()})
		r.who = s.policy.Load().Bind(c.Principal, c.Facts)
		r.facts = c.Facts
		if err := cmp.Or(s.admitSession(&c), err); err != nil {
			return err
		}
		r.user, r.userID, r.token, r.expires, r.calls = c.User, c.UserID, c.Token, c.Expires, c.Rules
		r.via, r.session, r.confirmed = c.Via, c.Session, c.Fresh
		if c.Project != "" {
			r.tell("project", c.Project)
		}
		if c.Private {
			r.header("Cache-Control", "private")
		}
	}
	r.view.MayWrite = s.mayWrite(r.who)
	if !readsAllFields(r.who) {
		r.view.Redact = redactor(r.who, s.cfg.Store)
	}
	return nil
}

// recheck refuses a request whose session, API token or person has lost rights since it was authenticated.
func (r *request) recheck() error {
	if check := r.s.auth.Supervise(r.via, r.session, r.who); check != nil {
		if failure := check(); failure != nil {
			return failure
		}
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
	var scope []string
	if r.token != "" {
		scope = auth.ScopeArguments
	}
	if err := r.checkSessions(scope...); err != nil {
		return err
	}
	caller := auth.Caller{User: r.user, UserID: r.userID, Token: r.token, Expires: r.expires, Via: r.via}
	cookie, err := r.s.auth.Sessions.Open(&r.ctx.Request.Header, caller, r.s.cfg.TLS != nil)
	if err != nil {
		return err
	}
	r.header("Set-Cookie", cookie)
	return showCaller(r)
}

// signOutWait bounds the commit of a sign-out, for which a user waits.
const signOutWait = 10 * time.Second

// logOut is POST /v1/x/logout. It needs no credentials, so a user who has lost all roles can still sign out.
func logOut(r *request) error {
	if err := r.checkSessions(); err != nil {
		return err
	}
	r.leave() // Keystone may be slow
	cookie, user, stamp := r.s.auth.Sessions.End(&r.ctx.Request.Header, r.s.cfg.TLS != nil)
	r.user = user // for the audit line

	ctx, cancel := context.WithTimeout(r.s.life, signOutWait)
	defer cancel()
	if err := r.s.auth.SignOuts.End(ctx, stamp); err != nil { // the client keeps the session, which it needs for another try
		return refuse(node.Unavailable, "You may still be signed in, because the end of the session could not be stored (%v). Try again. "+
			"If you must leave this computer, delete the site's cookies or ~/.config/ferrite/logins.", err)
	}
	r.header("Set-Cookie", cookie)
	r.empty(http.StatusNoContent)
	return nil
}

func (r *request) checkSessions(arguments ...string) error {
	if r.s.auth.Sessions == nil {
		return refuse(node.Forbidden, "This conductor has no sign-in: wanted auth_strategy http_basic or keystone, found %s.", r.s.auth.Name)
	}
	if r.s.cfg.Tokens != nil && len(r.ctx.Request.Header.Peek("X-Auth-Token")) > 0 {
		return refuse(node.Forbidden, "A caller with a token needs no session: leave X-Auth-Token out to sign in with a password, or to sign out.")
	}
	return r.allow(arguments...)
}

// warnIfBlind logs a service or admin account that lists nodes and can see none, although there are some.
func (r *request) warnIfBlind() {
	if !r.s.blind.Due(r.who) {
		return
	}
	blind := false // it stays so if there are no nodes
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool { blind = !r.listed(n); return blind })
	if !blind {
		return
	}
	r.s.blind.Found.Add(1)
	r.s.cfg.Logger.Warn("an account lists nodes and sees none, because its project neither owns nor leases one; if it is Nova's, Nova deletes its idle hypervisors",
		"user", r.user, "user_id", r.userID, "account", r.who.String(),
		"next", "for Nova, set rbac_service_role_elevated_access and give its account the role service in the project rbac_service_project_name, or give it a system scope")
}
