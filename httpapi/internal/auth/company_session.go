// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth/signouts"
	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/httpapi/tokentext"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// A sign-in and the session after it are sealed texts that the client keeps. Conductors store neither, so each step may reach another one.

const (
	// attemptCookie follows the name of the session's cookie in that of a browser's attempt.
	attemptCookie   = "-sign-in"
	attemptLifetime = 15 * time.Minute
)

// sealed is what a client keeps. One of the pointers is set, so no text can stand in for another kind.
type sealed struct {
	Browser *sso.Attempt       `json:",omitzero"`
	Device  *sso.DeviceAttempt `json:",omitzero"`
	Person  *policy.Person     `json:",omitzero"`
	Project string             `json:",omitzero"` // that an attempt asks for, or that a session has got
	Stamp   signouts.Stamp     `json:",omitzero"` // of a session

	// System marks a session of the system scope.
	System bool `json:",omitzero"`
}

func (c *Company) seal(expires time.Time, s sealed) string {
	text, _ := json.Marshal(s) // it always encodes
	return c.signer.Seal(expires, string(text))
}

// unseal returns the zero value for a text that is not genuine or has expired.
func (c *Company) unseal(text string) (s sealed) {
	_ = json.Unmarshal([]byte(c.signer.Unseal(text, time.Now())), &s)
	return s
}

// unsealSession is unseal for the whole text of a session. c may be nil.
func (c *Company) unsealSession(text string) sealed {
	if c == nil {
		return sealed{}
	}
	return c.unseal(strings.TrimPrefix(text, tokentext.SessionPrefix))
}

var errSessionOver = basicRefusal(http.StatusUnauthorized, "The session has expired, or is not of this cluster. Sign in again.")

// bySession authenticates a session. c may be nil.
func (c *Company) bySession(text string) (Caller, error) {
	if c == nil {
		return Caller{}, basicRefusal(http.StatusUnauthorized, "This conductor has no company sign-in: oidc.issuer is not set there.")
	}
	s := c.unsealSession(text)
	if s.Person == nil {
		return Caller{}, errSessionOver
	}
	expires := s.Person.SignedIn.Add(c.client.SessionLifetime) // the setting may have been lowered since
	if !time.Now().Before(expires) {
		return Caller{}, errSessionOver
	}
	caller, err := c.admitted(s, nil, expires)
	caller.Session = &s.Stamp
	return caller, err
}

// admit bounds the requests that anybody can make a conductor send to the issuer. c may be nil.
func (c *Company) admit() error {
	if c == nil {
		return refuse(node.Conflict, "This conductor has no company sign-in: oidc.issuer is not set there. Use a password or an API token.")
	}
	if !c.calls.Allow() {
		return &wire.Refusal{Status: http.StatusTooManyRequests, Reason: limits.ReasonPassword, RetryAfter: 5, Text: "Too many sign-ins at once. Try again in a few seconds."}
	}
	return nil
}

// Start begins a browser's sign-in. It returns where the browser must go, and the Set-Cookie header that ties the attempt to it.
func (c *Company) Start(ctx context.Context, h *fasthttp.RequestHeader, overTLS bool, redirect, project string) (url, setCookie string, err error) {
	if err := c.admit(); err != nil {
		return "", "", err
	}
	url, attempt, err := c.client.Start(ctx, redirect)
	if err != nil {
		return "", "", c.refusal(err)
	}
	text := c.seal(time.Now().Add(attemptLifetime), sealed{Browser: &attempt, Project: project})
	return url, namedCookie(h, overTLS, attemptCookie, text, int(attemptLifetime.Seconds())), nil
}

// Session is the result of a sign-in.
type Session struct {
	Caller
	Text     string   // the credential; it must not be stored or logged
	Projects []string // in which the person has a role
	Warning  string   // why the role may be too low; "" = it is not
}

// Finish ends a browser's sign-in, and returns its Set-Cookie headers. After a refusal, the session still names the user if that is known.
func (c *Company) Finish(ctx context.Context, h *fasthttp.RequestHeader, overTLS bool, answer sso.Answer) (s Session, setCookies []string, err error) {
	if err := c.admit(); err != nil {
		return s, nil, err
	}
	attempt := c.unseal(string(h.Cookie(cookieName(h, overTLS) + attemptCookie)))
	if attempt.Browser == nil {
		return s, nil, basicRefusal(http.StatusUnauthorized, "The state of this sign-in is unknown: it has taken more than 15 minutes, "+
			"or began in another browser or under another host name. Sign in again.")
	}
	id, err := c.client.Finish(ctx, *attempt.Browser, answer, c.wantedClaims()...)
	if err != nil {
		return s, nil, c.refusal(err)
	}
	if s, err = c.open(ctx, id, attempt.Project); err != nil {
		return s, nil, err
	}
	return s, []string{cookie(h, overTLS, s.Text, int(c.client.SessionLifetime.Seconds())), namedCookie(h, overTLS, attemptCookie, "", -1)}, nil
}

// StartDevice begins a sign-in by the device flow. The handle is for PollDevice.
func (c *Company) StartDevice(ctx context.Context, project string) (p sso.Prompt, handle string, err error) {
	if err := c.admit(); err != nil {
		return p, "", err
	}
	p, attempt, err := c.client.StartDevice(ctx)
	if err != nil {
		return p, "", c.refusal(err)
	}
	return p, c.seal(p.Expires, sealed{Device: &attempt, Project: project}), nil
}

// PollDevice asks whether a device has been approved. While it has not, waits is sso.Pending or sso.SlowDown.
func (c *Company) PollDevice(ctx context.Context, handle string) (s Session, waits sso.Cause, err error) {
	if err := c.admit(); err != nil {
		return s, 0, err
	}
	attempt := c.unseal(handle)
	if attempt.Device == nil {
		return s, 0, basicRefusal(http.StatusUnauthorized, "The code has expired before it was approved, or is not of this cluster. Sign in again.")
	}
	id, err := c.client.PollDevice(ctx, *attempt.Device, c.wantedClaims()...)
	switch cause := sso.CauseOf(err); {
	case cause == sso.Pending, cause == sso.SlowDown:
		return s, cause, nil
	case err != nil:
		return s, 0, c.refusal(err)
	}
	s, err = c.open(ctx, id, attempt.Project)
	return s, 0, err
}

// sessionCookie returns a request's cookie if it holds the session of a person, or "".
func sessionCookie(h *fasthttp.RequestHeader) string {
	text := cmp.Or(string(h.Cookie(secureCookie)), string(h.Cookie(plainCookie)))
	if strings.HasPrefix(text, tokentext.SessionPrefix) {
		return text
	}
	return ""
}
