// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/gophercloud/gophercloud/v2"
	"github.com/gophercloud/gophercloud/v2/openstack/identity/v3/tokens"
)

const (
	renewEarly  = time.Minute     // before the token expires
	signInPause = 2 * time.Second // after a failed sign-in, so that callers do not set its rate
)

// session is the outcome of a sign-in.
type session struct {
	text     string // of the token; "" = none is sent
	token    Token
	endpoint string
	err      error
	until    time.Time
}

// Session signs in if necessary, and returns what Keystone says about the account's token. It is zero for auth_type none.
func (s *Service) Session(ctx context.Context) (Token, error) {
	own, err := s.session(ctx, "")
	return own.token, err
}

// Endpoint signs in if necessary, and returns the address of the service's API.
func (s *Service) Endpoint(ctx context.Context) (string, error) {
	own, err := s.session(ctx, "")
	return own.endpoint, err
}

// session returns the current session, or a new one if it has ended or its token is the refused one. Concurrent callers share a sign-in,
// which outlives a caller that gives up.
func (s *Service) session(ctx context.Context, refused string) (*session, error) {
	current := func() *session {
		if own := s.own.Load(); own != nil && time.Now().Before(own.until) && (refused == "" || own.text != refused) {
			return own
		}
		return nil
	}
	if own := current(); own != nil {
		return own, own.err
	}
	done := s.signingIn.DoChan("", func() (any, error) {
		own := current()
		if own == nil {
			own = s.signIn(context.WithoutCancel(ctx))
			s.own.Store(own)
		}
		return own, nil
	})
	select {
	case result := <-done:
		own, _ := result.Val.(*session)
		return own, own.err
	case <-ctx.Done():
		return &session{}, s.signInError(ctx.Err())
	}
}

func (s *Service) signIn(ctx context.Context) *session {
	own := &session{until: time.Now().Add(time.Hour)}
	var catalog []catalogEntry
	var err error
	if s.account.Auth != None {
		own.text, own.token, catalog, err = s.newToken(ctx)
		own.until = own.token.Expires.Add(-renewEarly)
	}
	if err == nil {
		own.endpoint, err = s.account.locate(s.kind, catalog, own.token.ProjectID)
	}
	if err != nil {
		return &session{err: s.signInError(err), until: time.Now().Add(signInPause)}
	}
	return own
}

func (s *Service) newToken(ctx context.Context) (text string, t Token, catalog []catalogEntry, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.account.Timeout)
	defer cancel()
	keystone := &gophercloud.ServiceClient{
		ProviderClient: &gophercloud.ProviderClient{HTTPClient: *s.bounded},
		Endpoint:       strings.TrimSuffix(strings.TrimRight(s.account.AuthURL, "/"), "/v3") + "/v3/",
	}
	keystone.UserAgent.Prepend(userAgent)
	result := tokens.Create(ctx, keystone, s.account.login())
	if result.Err != nil {
		return "", Token{}, nil, result.Err
	}
	data, err := json.Marshal(result.Body)
	if err != nil {
		return "", Token{}, nil, err
	}
	if text = result.Header.Get("X-Subject-Token"); text == "" {
		return "", Token{}, nil, lasting("the answer has no X-Subject-Token header")
	}
	t, catalog, err = parseToken(data)
	return text, t, catalog, err
}

func (s *Service) signInError(err error) error {
	call := fmt.Sprintf("the sign-in of %s (section %s)", s.account.who(), s.kind.Section)
	if answer, ok := errors.AsType[gophercloud.ErrUnexpectedResponseCode](err); ok {
		return refusal("Keystone", call, answer.Actual, answer.Body)
	}
	return &Error{Service: "Keystone", Call: call, Err: cause(err)}
}

// login translates the account for the library, which refuses an ID beside a name.
func (a Account) login() *tokens.AuthOptions {
	var o tokens.AuthOptions
	if o.UserID = a.UserID; o.UserID == "" {
		o.Username = a.User
		o.DomainID, o.DomainName = a.domain(a.UserDomainID, a.UserDomain)
	}
	if a.Auth == ApplicationCredential { // it implies its project
		o.ApplicationCredentialID, o.ApplicationCredentialName, o.ApplicationCredentialSecret = a.CredentialID, a.CredentialName, a.CredentialSecret
		return &o
	}
	o.Password = a.Password
	switch {
	case a.ProjectID != "":
		o.Scope.ProjectID = a.ProjectID
	case a.Project != "":
		o.Scope.ProjectName = a.Project
		o.Scope.DomainID, o.Scope.DomainName = a.domain(a.ProjectDomainID, a.ProjectDomain)
	default:
		o.Scope.System = true
	}
	return &o
}

// domain returns either the ID or the name of a user's or project's domain.
func (a Account) domain(id, name string) (string, string) {
	if id == "" && name == "" {
		id, name = a.DefaultDomainID, cmp.Or(a.DefaultDomain, "Default")
	}
	if id != "" {
		return id, ""
	}
	return "", name
}
