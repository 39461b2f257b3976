// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"ferrite/internal/keystone"
)

// early is how long before its expiry a token is replaced.
const early = time.Minute

// token is a Keystone token, with Nova's address from its catalogue.
type token struct {
	key      string
	ends     time.Time
	endpoint string
}

// authAnswer is the part of Keystone's answer that the callback needs.
type authAnswer struct {
	Token struct {
		ExpiresAt time.Time `json:"expires_at"`
		Catalog   []service `json:"catalog"`
	} `json:"token"`
}

// request builds the body of the token request.
func (c Config) request() any {
	return keystone.Login{
		User: c.User, Password: c.Password, UserDomainID: c.UserDomainID, UserDomain: c.UserDomain,
		ProjectID: c.ProjectID, Project: c.Project, ProjectDomainID: c.ProjectDomainID, ProjectDomain: c.ProjectDomain,
		ByCredential: c.Auth == ApplicationCredential,
		CredentialID: c.CredentialID, CredentialName: c.CredentialName, CredentialSecret: c.CredentialSecret,
	}.Request()
}

// who names the login in errors.
func (c Config) who() string {
	if c.Auth == ApplicationCredential {
		return "application credential " + cmp.Or(c.CredentialID, c.CredentialName)
	}
	return "user " + c.User + " of project " + cmp.Or(c.ProjectID, c.Project)
}

// sign returns a valid token, and Nova's address.
func (c *Caller) sign(ctx context.Context) (key, endpoint string, err error) {
	if c.cfg.Auth == None {
		return "", c.cfg.Endpoint, nil
	}
	if c.key.key == "" || time.Until(c.key.ends) < early {
		if c.key, err = c.authenticate(ctx); err != nil {
			return "", "", err
		}
	}
	return c.key.key, c.key.endpoint, nil
}

// authenticate asks Keystone for a token (API v3), and finds Nova.
func (c *Caller) authenticate(ctx context.Context) (token, error) {
	answer, err := c.post(ctx, keystone.TokensURL(c.cfg.AuthURL), nil, c.cfg.request())
	if err != nil {
		return token{}, err
	}
	switch {
	case answer.passing():
		return token{}, answer.errorf("Keystone failed")
	case answer.status >= http.StatusMultipleChoices:
		return token{}, &refusal{answer.errorf("Keystone refused %s", c.cfg.who()).Error()}
	}
	t := token{key: answer.header.Get("X-Subject-Token"), endpoint: c.cfg.Endpoint}
	var a authAnswer
	if err := json.Unmarshal(answer.body, &a); err != nil || t.key == "" {
		return token{}, fmt.Errorf("Keystone's answer is not what was wanted, a token: %w", cmp.Or(err, fmt.Errorf("header X-Subject-Token is %q", t.key)))
	}
	t.ends = a.Token.ExpiresAt
	if t.endpoint == "" {
		if t.endpoint, err = c.find(ctx, a.Token.Catalog); err != nil {
			return token{}, err
		}
	}
	return t, nil
}
