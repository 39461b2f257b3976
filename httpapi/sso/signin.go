// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sso

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// Attempt holds the secrets of a sign-in with a browser. It must be kept where only that browser can present it.
type Attempt struct{ State, Nonce, Verifier, Redirect string }

// Answer is the query with which the issuer sends the browser back.
type Answer struct {
	Code        string `json:"code"`
	State       string `json:"state"`
	Issuer      string `json:"iss"`
	Error       string `json:"error"`
	Description string `json:"error_description"`
}

// Redirect returns the address to which an issuer sends the browsers of an API back: its dashboard.
func Redirect(api string) string {
	return strings.TrimSuffix(strings.TrimSuffix(api, "/"), "/v1") + "/ui/"
}

// oauth returns the description of a client for x/oauth2.
func (c *Client) oauth(ctx context.Context, id, secret string) (*oauth2.Config, *published, error) {
	if id == "" {
		return nil, nil, fail(Unsupported, "This conductor accepts the issuer's tokens, but signs nobody in: oidc.client_id is not set.")
	}
	p, err := c.own.current(ctx)
	if err != nil {
		return nil, nil, err
	}
	cfg := &oauth2.Config{ClientID: id, ClientSecret: secret, Endpoint: p.provider.Endpoint(), Scopes: c.Scopes}
	if !slices.Contains(c.Scopes, oidc.ScopeOpenID) {
		cfg.Scopes = append([]string{oidc.ScopeOpenID}, c.Scopes...)
	}
	// Left to itself, the library tries both styles, and so sends every refused request twice.
	cfg.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	if takesBasic := len(p.AuthMethods) == 0 || slices.Contains(p.AuthMethods, "client_secret_basic"); takesBasic && secret != "" {
		cfg.Endpoint.AuthStyle = oauth2.AuthStyleInHeader
	}
	return cfg, p, nil
}

// bounded gives a call its deadline, and the libraries their HTTP client.
func (c *Client) bounded(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(oidc.ClientContext(ctx, c.http), Timeout)
}

// Start begins a sign-in by authorization code with PKCE, and returns where the browser must go.
func (c *Client) Start(ctx context.Context, redirect string) (string, Attempt, error) {
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	a := Attempt{State: rand.Text(), Nonce: rand.Text(), Verifier: oauth2.GenerateVerifier(), Redirect: redirect}
	cfg, _, err := c.oauth(ctx, c.ClientID, c.ClientSecret)
	if err != nil {
		return "", a, err
	}
	if err := CheckURL(cfg.Endpoint.AuthURL); err != nil {
		return "", a, fail(Unsupported, "The issuer %s offers no sign-in for browsers at a safe address: %s.", c.Issuer, err)
	}
	cfg.RedirectURL = redirect
	return cfg.AuthCodeURL(a.State, oidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier)), a, nil
}

// Finish checks the issuer's answer to an attempt, and returns who has signed in. It looks for the wanted claims in userinfo too.
func (c *Client) Finish(ctx context.Context, a Attempt, answer Answer, wanted ...string) (*Identity, error) {
	switch {
	case a.State == "" || subtle.ConstantTimeCompare([]byte(a.State), []byte(answer.State)) != 1:
		return nil, fail(WrongState, "The issuer's answer has the wrong state: it does not belong to the sign-in that this browser began last. Sign in again.")
	case cmp.Or(answer.Issuer, c.Issuer) != c.Issuer: // RFC 9207
		return nil, fail(WrongIssuer, "The answer comes from the issuer %q: wanted %s.", shown(answer.Issuer), c.Issuer)
	case answer.Error != "":
		return nil, refusedBy(answer.Error, answer.Description)
	}
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	cfg, p, err := c.oauth(ctx, c.ClientID, c.ClientSecret)
	if err != nil {
		return nil, err
	}
	cfg.RedirectURL = a.Redirect
	tokens, err := cfg.Exchange(ctx, answer.Code, oauth2.VerifierOption(a.Verifier))
	if err != nil {
		return nil, c.explain(err)
	}
	id, err := c.identify(ctx, tokens, cfg.ClientID)
	if err != nil {
		return nil, err
	}
	if id.claims["nonce"] != a.Nonce {
		return nil, fail(WrongNonce, "The ID token has the wrong nonce: it was not issued for this sign-in. Sign in again.")
	}
	id.Unanswered = c.addUserInfo(ctx, p, tokens, id, wanted)
	return id, nil
}

// identify verifies the ID token among an issuer's tokens.
func (c *Client) identify(ctx context.Context, tokens *oauth2.Token, clientID string) (*Identity, error) {
	text, _ := tokens.Extra("id_token").(string)
	if text == "" {
		return nil, fail(Malformed, "The issuer has sent no ID token. An admin must allow the scope openid for Ferrite's client.")
	}
	t, err := parse(text)
	if err != nil {
		return nil, err
	}
	return c.verify(ctx, t, c.own, clientID)
}

// lacksClaims reports whether an ID token leaves out the groups, a wanted claim, or the user's name.
func (c *Client) lacksClaims(id *Identity, wanted []string) bool {
	lacks := func(claim string) bool { return !id.Settles(claim) }
	if lacks(c.GroupsClaim) || slices.ContainsFunc(wanted, lacks) {
		return true
	}
	if c.UserClaim != "" {
		return lacks(c.UserClaim)
	}
	return lacks("preferred_username") && lacks("email")
}

// addUserInfo asks for the claims that an issuer may leave out of an ID token (OpenID Connect Core 5.4).
func (c *Client) addUserInfo(ctx context.Context, p *published, tokens *oauth2.Token, id *Identity, wanted []string) error {
	if p.provider.UserInfoEndpoint() == "" || !c.lacksClaims(id, wanted) {
		return nil
	}
	more := map[string]any{}
	info, err := p.provider.UserInfo(ctx, oauth2.StaticTokenSource(tokens))
	if err == nil {
		err = info.Claims(&more)
	}
	switch {
	case err != nil:
		return unavailable(c.Issuer, errors.New("userinfo: "+shown(err.Error())))
	case info.Subject != id.Subject:
		return fail(Malformed, "The issuer's userinfo describes another user than its ID token.")
	}
	switch email := id.claims["email"]; { // neither may vouch for the other's address
	case email == nil:
		delete(id.claims, "email_verified")
	case !reflect.DeepEqual(email, more["email"]):
		delete(more, "email_verified")
	}
	maps.Copy(more, id.claims)
	id.claims = more
	return nil
}
