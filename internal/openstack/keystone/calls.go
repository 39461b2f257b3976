// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package keystone

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"ferrite/internal/openstack"
)

// ErrRefused means that Keystone knows no such user with this password and a role in this scope.
var ErrRefused = errors.New("Keystone refused the sign-in")

// Login is a user's password and scope. An empty domain is the one named Default.
type Login struct {
	User, Password, Domain string
	Project, ProjectDomain string // no project = the whole system
}

// ask has Keystone validate a token.
func (v *Validator) ask(text string) (Token, error) {
	ctx, cancel := context.WithTimeout(context.Background(), v.cfg.Timeout)
	defer cancel()
	var t Token
	err := v.keystone.Do(ctx, openstack.Call{
		Method: http.MethodGet, Path: "auth/tokens", Query: url.Values{"nocatalog": {""}}, Once: true,
		Header: http.Header{"X-Subject-Token": {text}, "Openstack-Identity-Access-Rules": {"1"}}, // the promise to enforce them
	}, &t.Token)
	switch status := openstack.Status(err); {
	case status == http.StatusNotFound:
		return Token{}, ErrInvalid
	case status == http.StatusForbidden:
		return Token{}, fmt.Errorf("%w: the account in keystone_authtoken needs the role service to validate tokens", err)
	case errors.Is(err, openstack.ErrGarbled), err == nil && t.User == "":
		return Token{}, errors.New("Keystone's answer describes no token: wanted Identity API v3 at keystone_authtoken.auth_url")
	case err != nil:
		return Token{}, err
	}
	own, err := v.keystone.Session(ctx)
	t.ServiceDomain = t.ProjectDomainID != "" && t.ProjectDomainID == own.ProjectDomainID
	t.Rules, t.AccessRules = newAccessRules(t.AccessRules), nil
	return t, err
}

// Timeout is how long a validation or a sign-in may take.
func (v *Validator) Timeout() time.Duration { return v.cfg.Timeout }

// SignIn returns a new token for a user. Sign-ins have places of their own, so a flood of them does not hold up validations.
func (v *Validator) SignIn(l Login, deadline time.Time) (string, error) {
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	select {
	case v.signIns <- struct{}{}:
		defer func() { <-v.signIns }()
	case <-ctx.Done():
		return "", errors.New("other sign-ins were waiting for Keystone")
	}
	text, err := v.keystone.SignIn(ctx, openstack.Account{
		Auth: openstack.Password, User: l.User, Password: l.Password, UserDomain: l.Domain, Project: l.Project, ProjectDomain: l.ProjectDomain,
	})
	switch openstack.Status(err) {
	case http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden:
		return "", ErrRefused
	}
	return text, err
}

// Revoke ends a token, with its own rights. Other validators notice that when their cache time is over.
func (v *Validator) Revoke(text string) error {
	ctx, cancel := context.WithTimeout(context.Background(), v.cfg.Timeout)
	defer cancel()
	defer v.valid.Remove(sha256.Sum256([]byte(text)))
	err := v.keystone.Do(ctx, openstack.Call{Method: http.MethodDelete, Path: "auth/tokens", Header: http.Header{"X-Subject-Token": {text}}, As: text, Once: true}, nil)
	if status := openstack.Status(err); status == http.StatusUnauthorized || status == http.StatusNotFound {
		return ErrInvalid
	}
	return err
}
