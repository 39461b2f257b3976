// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// DevicePrompt tells a user how to approve a company sign-in in a browser (Ferrite only).
type DevicePrompt struct {
	UserCode    string `json:"user_code"`
	URL         string `json:"verification_uri"`
	CompleteURL string `json:"verification_uri_complete"` // with the code in it; may be ""
	Interval    int    `json:"interval"`                  // seconds between two polls
	ExpiresIn   int    `json:"expires_in"`                // seconds
	Handle      string `json:"handle"`                    // a secret
}

// Session is the result of a company sign-in.
type Session struct {
	User      string    `json:"user"`
	Role      string    `json:"role"`
	Project   string    `json:"project"`  // "" = the system scope
	Projects  []string  `json:"projects"` // in which the user has a role
	ExpiresAt time.Time `json:"expires_at"`
	Warning   string    `json:"warning"` // why the role may be too low; "" = it is not
	Token     string    `json:"token"`   // for WithToken
}

// SignInIssuer returns the issuer of the company sign-in, "" = there is none. It needs no credentials.
func (c *Client) SignInIssuer(ctx context.Context) (string, error) {
	var out struct{ Issuer string }
	err := c.call(ctx, http.MethodGet, "/v1/x/oidc", nil, &out)
	return out.Issuer, err
}

// StartSignIn begins a company sign-in by the device flow, for a project or, with "", for the user's widest scope.
func (c *Client) StartSignIn(ctx context.Context, project string) (DevicePrompt, error) {
	in := struct {
		Project string `json:"project,omitempty"`
	}{project}
	var out DevicePrompt
	err := c.call(ctx, http.MethodPost, "/v1/x/oidc/device", in, &out)
	return out, err
}

// SignOut ends the session that the client sends as its token, and all copies of it. It reports whether the session is now refused,
// which is not so below cluster version 8.
func (c *Client) SignOut(ctx context.Context) (ended bool, err error) {
	if err := c.call(ctx, http.MethodPost, "/v1/x/logout", nil, nil); err != nil {
		return false, err
	}
	err = c.call(ctx, http.MethodGet, "/v1/x/me", nil, nil)
	if status := Status(err); status == http.StatusUnauthorized || status == http.StatusForbidden {
		return status == http.StatusUnauthorized, nil
	}
	return false, err
}

// AwaitSignIn polls until the user has approved or refused a sign-in, or its code has expired. It outlasts a short outage of the
// conductor or the issuer.
func (c *Client) AwaitSignIn(ctx context.Context, p DevicePrompt) (Session, error) {
	const slower, maxFailures = 5 * time.Second, 5 // the first as in RFC 8628
	pause, failures := time.Duration(max(p.Interval, 1))*time.Second, 0
	for ctxtime.Sleep(ctx, pause) {
		var out struct {
			Session
			SlowDown bool `json:"slow_down"`
		}
		err := c.call(ctx, http.MethodPost, "/v1/x/oidc/device/poll", map[string]string{"handle": p.Handle}, &out)
		switch temporary := again(err) || Status(err) == http.StatusTooManyRequests; {
		case temporary && failures < maxFailures:
			failures++
		case err != nil || out.Token != "":
			return out.Session, err
		case out.SlowDown:
			pause += slower
		default:
			failures = 0
		}
	}
	return Session{}, ctx.Err()
}
