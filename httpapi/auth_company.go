// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"encoding/json"
	"net/http"
	"time"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/sso"
)

// companySession is the answer that ends a company sign-in.
type companySession struct {
	User      string    `json:"user"`
	Role      string    `json:"role"`
	Project   string    `json:"project,omitempty"` // "" = the system scope
	Projects  []string  `json:"projects"`          // in which the user has a role
	ExpiresAt time.Time `json:"expires_at"`
	Warning   string    `json:"warning,omitempty"` // why the role may be too low
	Token     string    `json:"token,omitempty"`   // for a device; a browser gets a cookie that its scripts cannot read
}

func showSession(s auth.Session) companySession {
	return companySession{User: s.User, Role: s.Principal.Role.Label(), Project: s.Principal.Project, Projects: s.Projects, ExpiresAt: s.Expires, Warning: s.Warning}
}

// companyRoutes are public (isPublic), so they name no rule. The issuer sends a browser back to the dashboard's page, which calls finish:
// no request of another site reaches the API (A3).
func companyRoutes() []route {
	project, session := openapi.Object("project", "string"), openapi.For[companySession]("CompanySession")
	answer := openapi.Object("state!", "string", "code", "string", "iss", "string", "error", "string", "error_description", "string")
	prompt := openapi.Object("handle!", "string", "user_code!", "string", "verification_uri!", "string", "verification_uri_complete!", "string",
		"interval!", "int", "expires_in!", "int")
	return []route{{
		method: get, path: "/x/oidc", handle: strict(showCompany), local: true, always: true,
		doc: openapi.OK("Show the issuer of the company sign-in, which is empty if there is none", openapi.Object("issuer!", "string")),
	}, {
		method: post, path: "/x/oidc/start", handle: strict(startSignIn), local: true,
		doc: openapi.Call("Begin a company sign-in in a browser", http.StatusOK, project, openapi.Object("url!", "string")),
	}, {
		method: post, path: "/x/oidc/finish", handle: strict(finishSignIn), local: true,
		doc: openapi.Call("Trade the issuer's answer for a session cookie", http.StatusOK, answer, session),
	}, {
		method: post, path: "/x/oidc/device", handle: strict(startDeviceSignIn), local: true,
		doc: openapi.Call("Begin a company sign-in by the device flow", http.StatusOK, project, prompt),
	}, {
		method: post, path: "/x/oidc/device/poll", handle: strict(pollDeviceSignIn), local: true,
		doc: openapi.Call("Get the session of an approved device; until then the answer is 202", http.StatusOK, openapi.Object("handle!", "string"), session),
	}}
}

// showCompany is GET /v1/x/oidc.
func showCompany(r *request) error {
	return r.document(map[string]string{"issuer": r.s.auth.Company.SignInIssuer()})
}

// startSignIn is POST /v1/x/oidc/start.
func startSignIn(r *request) error {
	r.unchanged = true
	project, err := signInProject(r.arguments("project"))
	if err != nil {
		return err
	}
	r.leave()
	url, cookie, err := r.s.auth.Company.Start(r.s.life, &r.ctx.Request.Header, r.s.cfg.TLS != nil, sso.Redirect(r.base), project)
	if err != nil {
		return err
	}
	r.header("Set-Cookie", cookie)
	return r.document(map[string]string{"url": url})
}

func signInProject(args map[string]any, err error) (string, error) {
	if err != nil {
		return "", err
	}
	return projectOption(args)
}

// finishSignIn is POST /v1/x/oidc/finish. It ignores unknown fields, because issuers add their own.
func finishSignIn(r *request) error {
	var answer sso.Answer
	if json.Unmarshal(r.ctx.PostBody(), &answer) != nil {
		return invalid("Invalid answer of the issuer: wanted a JSON object with the strings state and code.")
	}
	r.leave()
	s, cookies, err := r.s.auth.Company.Finish(r.s.life, &r.ctx.Request.Header, r.s.cfg.TLS != nil, answer)
	if r.user, r.userID = s.User, s.UserID; err != nil {
		return err
	}
	for _, cookie := range cookies {
		r.header("Set-Cookie", cookie)
	}
	return r.document(showSession(s))
}

// startDeviceSignIn is POST /v1/x/oidc/device.
func startDeviceSignIn(r *request) error {
	r.unchanged = true
	project, err := signInProject(r.arguments("project"))
	if err != nil {
		return err
	}
	r.leave()
	p, handle, err := r.s.auth.Company.StartDevice(r.s.life, project)
	if err != nil {
		return err
	}
	return r.document(map[string]any{
		"handle": handle, "user_code": p.UserCode, "verification_uri": p.URL, "verification_uri_complete": p.CompleteURL,
		"interval": int(p.Interval.Seconds()), "expires_in": int(time.Until(p.Expires).Seconds()),
	})
}

// pollDeviceSignIn is POST /v1/x/oidc/device/poll.
func pollDeviceSignIn(r *request) error {
	args, err := r.arguments("handle")
	if err != nil {
		return err
	}
	handle, err := param.String(args, "handle")
	if err != nil {
		return err
	}
	r.leave()
	s, waits, err := r.s.auth.Company.PollDevice(r.s.life, handle)
	if r.user, r.userID, r.unchanged = s.User, s.UserID, waits != 0; err != nil {
		return err
	}
	if waits != 0 {
		return r.marshal(http.StatusAccepted, map[string]bool{"slow_down": waits == sso.SlowDown})
	}
	session := showSession(s)
	session.Token = s.Text
	r.header("Cache-Control", "no-store")
	return r.document(session)
}
