// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"time"
)

// The values of APIToken.State. Only an active token works.
const (
	TokenActive         = "active"
	TokenExpired        = "expired"
	TokenCreatorRemoved = "creator_removed"
	TokenUnconfirmed    = "unconfirmed"
	TokenNeedsSignIn    = "needs_sign_in"
	TokenNoRole         = "no_role"
)

// APIToken describes a token for scripts (/v1/x/tokens, Ferrite only).
type APIToken struct {
	Name          string          `json:"name"`
	Role          string          `json:"role"`
	EffectiveRole string          `json:"effective_role"` // within the present rights of its creator; "" = it does not work
	Project       string          `json:"project"`        // "" = the system scope
	Creator       string          `json:"creator"`
	State         string          `json:"state"`
	Problem       string          `json:"problem"` // why it does not work, and what to do
	Warning       string          `json:"warning"` // why its role may be too low, now or soon
	CreatedAt     time.Time       `json:"created_at"`
	ExpiresAt     time.Time       `json:"expires_at"`   // zero = never
	LastUsedAt    time.Time       `json:"last_used_at"` // up to five minutes too early; zero = never
	SignInBy      time.Time       `json:"sign_in_by"`   // it stops working then, unless its creator signs in again; zero = it does not
	Token         string          `json:"token"`        // the credential; only CreateToken returns it
	Raw           json.RawMessage `json:"-"`            // as the API has sent it
}

// UnmarshalJSON keeps the text in Raw.
func (t *APIToken) UnmarshalJSON(text []byte) error {
	type fields APIToken
	t.Raw = append(json.RawMessage(nil), text...)
	return json.Unmarshal(text, (*fields)(t))
}

// UnconfirmedTokens returns the names of the tokens that wait for an admin after a restore.
func UnconfirmedTokens(tokens []APIToken) (names []string) {
	for _, t := range tokens {
		if t.State == TokenUnconfirmed {
			names = append(names, t.Name)
		}
	}
	return names
}

// NewToken is a request for an API token.
type NewToken struct {
	Name      string  `json:"name"`
	Role      string  `json:"role"`                 // reader, operator, manager or admin
	Project   string  `json:"project,omitempty"`    // "" = the caller's scope
	ExpiresIn float64 `json:"expires_in,omitempty"` // seconds; 0 = never
}

const tokensPath = "/v1/x/tokens"

// CreateToken creates an API token of the caller, who must not be a token itself.
func (c *Client) CreateToken(ctx context.Context, t NewToken) (APIToken, error) {
	var out APIToken
	err := c.call(ctx, http.MethodPost, tokensPath, t, &out)
	return out, err
}

// Tokens lists the caller's API tokens by name; an admin gets everybody's.
func (c *Client) Tokens(ctx context.Context) ([]APIToken, error) {
	var out struct{ Tokens []APIToken }
	err := c.call(ctx, http.MethodGet, tokensPath, nil, &out)
	return out.Tokens, err
}

// RevokeToken ends an API token at every conductor.
func (c *Client) RevokeToken(ctx context.Context, name string) error {
	return c.call(ctx, http.MethodDelete, tokensPath+"/"+url.PathEscape(name), nil, nil)
}

// ConfirmToken lets an API token work again after a restore, or after its creator was missing. It is for admins.
func (c *Client) ConfirmToken(ctx context.Context, name string) (APIToken, error) {
	var out APIToken
	err := c.call(ctx, http.MethodPost, tokensPath+"/"+url.PathEscape(name)+"/confirm", nil, &out)
	return out, err
}
