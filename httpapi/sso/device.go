// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sso

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
)

const (
	defaultInterval = 5 * time.Second // RFC 8628
	longestApproval = 30 * time.Minute
)

// DeviceAttempt holds the secrets of a sign-in by the device flow.
type DeviceAttempt struct{ Code, Verifier string }

// Prompt tells a user how to approve a device.
type Prompt struct {
	UserCode    string
	URL         string
	CompleteURL string // with the code in it; may be ""
	Interval    time.Duration
	Expires     time.Time
}

func (c *Client) deviceOAuth(ctx context.Context) (*oauth2.Config, *published, error) {
	if c.DeviceClientID != "" {
		return c.oauth(ctx, c.DeviceClientID, c.DeviceClientSecret)
	}
	return c.oauth(ctx, c.ClientID, c.ClientSecret)
}

// StartDevice begins a sign-in by the device flow.
func (c *Client) StartDevice(ctx context.Context) (Prompt, DeviceAttempt, error) {
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	var a DeviceAttempt
	cfg, _, err := c.deviceOAuth(ctx)
	if err != nil {
		return Prompt{}, a, err
	}
	if cfg.Endpoint.DeviceAuthURL == "" {
		return Prompt{}, a, fail(Unsupported, "The issuer %s does not offer the device flow. Sign in on the dashboard, and create an API token there.", c.Issuer)
	}
	var options []oauth2.AuthCodeOption
	switch { // the library authenticates no client at this endpoint
	case cfg.Endpoint.AuthStyle == oauth2.AuthStyleInHeader:
		ctx = oidc.ClientContext(ctx, &http.Client{Transport: withSecret{c.http.Transport, cfg}, CheckRedirect: noRedirects})
	case cfg.ClientSecret != "":
		options = append(options, oauth2.SetAuthURLParam("client_secret", cfg.ClientSecret))
	}
	r, err := cfg.DeviceAuth(ctx, options...)
	if e, ok := errors.AsType[*oauth2.RetrieveError](err); ok && e.ErrorCode == "invalid_request" { // Keycloak, if the client must use PKCE
		a.Verifier = oauth2.GenerateVerifier()
		r, err = cfg.DeviceAuth(ctx, append(options, oauth2.S256ChallengeOption(a.Verifier))...)
	}
	if err != nil {
		return Prompt{}, a, c.explain(err)
	}
	a.Code = r.DeviceCode
	return promptOf(r), a, nil
}

func promptOf(r *oauth2.DeviceAuthResponse) Prompt {
	p := Prompt{UserCode: r.UserCode, URL: r.VerificationURI, CompleteURL: r.VerificationURIComplete, Expires: time.Now().Add(longestApproval)}
	p.Interval = cmp.Or(time.Duration(min(max(r.Interval, 0), 60))*time.Second, defaultInterval)
	if !r.Expiry.IsZero() && r.Expiry.Before(p.Expires) {
		p.Expires = r.Expiry
	}
	return p
}

// PollDevice asks once whether the user has approved a device. Until then the cause of its error is Pending or SlowDown.
// wanted is as for Finish.
func (c *Client) PollDevice(ctx context.Context, a DeviceAttempt, wanted ...string) (*Identity, error) {
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	cfg, p, err := c.deviceOAuth(ctx)
	if err != nil {
		return nil, err
	}
	// DeviceAccessToken would poll until the end, and tie the sign-in to one request and one conductor.
	once := clientcredentials.Config{
		ClientID: cfg.ClientID, ClientSecret: cfg.ClientSecret, TokenURL: cfg.Endpoint.TokenURL, AuthStyle: cfg.Endpoint.AuthStyle,
		EndpointParams: url.Values{"grant_type": {"urn:ietf:params:oauth:grant-type:device_code"}, "device_code": {a.Code}},
	}
	if a.Verifier != "" {
		once.EndpointParams.Set("code_verifier", a.Verifier)
	}
	tokens, err := once.Token(ctx)
	if err != nil {
		return nil, c.explain(err)
	}
	id, err := c.identify(ctx, tokens, cfg.ClientID)
	if err != nil {
		return nil, err
	}
	id.Unanswered = c.addUserInfo(ctx, p, tokens, id, wanted)
	return id, nil
}

// withSecret adds a client's credentials to requests.
type withSecret struct {
	next   http.RoundTripper
	client *oauth2.Config
}

func (w withSecret) RoundTrip(q *http.Request) (*http.Response, error) {
	q = q.Clone(q.Context())
	q.SetBasicAuth(url.QueryEscape(w.client.ClientID), url.QueryEscape(w.client.ClientSecret))
	return w.next.RoundTrip(q)
}

func noRedirects(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
