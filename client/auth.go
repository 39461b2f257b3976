// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"net/url"
)

// WithToken sends a token with every request: an API token, a session of the company sign-in, or a token of its issuer or of Keystone.
// "" sends none.
func WithToken(token string) Option { return func(c *Client) { c.token = token } }

// sign adds the client's credentials to a request.
func (c *Client) sign(q *http.Request) {
	if c.user != "" {
		q.SetBasicAuth(c.user, c.password)
	}
	if c.token != "" {
		q.Header.Set("X-Auth-Token", c.token)
	}
}

// Explanation says whether the policy allows an action, and why.
type Explanation struct {
	Allowed bool   `json:"allowed"`
	Rule    string `json:"rule"`
	Needs   string `json:"needs"`  // the least roles that the rule allows
	Has     string `json:"has"`    // the user's role and scope
	Source  string `json:"source"` // where that role comes from
	Owner   string `json:"owner"`  // project that owns the node
	Lessee  string `json:"lessee"` // project that leases it
}

// ExplainPolicy asks whether a user ("" = the caller) may apply a verb or rule to a node ("" = any that the user's project owns).
func (c *Client) ExplainPolicy(ctx context.Context, user, verb, ident string) (Explanation, error) {
	var e Explanation
	query := url.Values{"user": {user}, "verb": {verb}, "node": {ident}}
	err := c.call(ctx, http.MethodGet, "/v1/x/policy/explain?"+query.Encode(), nil, &e)
	return e, err
}

// Policy is what a conductor has in place of the built-in rules.
type Policy struct {
	Conductor  string          `json:"conductor"`
	Files      []string        `json:"files"`  // weakest first
	Digest     string          `json:"digest"` // of their rules; "built-in" = they change nothing
	Rules      []PolicyRule    `json:"rules"`
	Findings   []PolicyFinding `json:"findings"`
	Conductors []PolicyPeer    `json:"conductors"` // the living ones
}

// PolicyRule is a rule that differs from the built-in one.
type PolicyRule struct {
	Name   string `json:"name"`
	Rule   string `json:"rule"`
	Source string `json:"source"` // a file or a setting
}

// PolicyFinding is something in a policy file that does not work as it is written.
type PolicyFinding struct {
	Text    string `json:"text"`
	Serious bool   `json:"serious"`
}

// PolicyPeer says which policy files a conductor obeys.
type PolicyPeer struct {
	Name   string `json:"name"`
	Digest string `json:"digest"` // "" = it runs a release that ignores them
}

// Policy returns the policy of the conductor that answers.
func (c *Client) Policy(ctx context.Context) (Policy, error) {
	var p Policy
	err := c.call(ctx, http.MethodGet, "/v1/x/policy", nil, &p)
	return p, err
}
