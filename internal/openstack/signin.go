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
		return &session{}, &Error{Service: "Keystone", Call: s.signInCall(), Err: cause(ctx.Err())}
	}
}

func (s *Service) signIn(ctx context.Context) *session {
	own := &session{until: time.Now().Add(time.Hour)}
	var err error
	if s.account.Auth != None {
		own.text, own.token, err = s.ownToken(ctx)
		own.until = own.token.Expires.Add(-renewEarly)
	}
	if err == nil {
		own.endpoint, err = s.locate(ctx, own.token.catalog, own.token.ProjectID)
	}
	if _, described := errors.AsType[*Error](err); err != nil && !described {
		err = &Error{Service: s.kind.Name, Call: "the search for its API", Err: err}
	}
	if err != nil {
		return &session{err: err, until: time.Now().Add(signInPause)}
	}
	own.token.catalog = nil
	return own
}

func (s *Service) signInCall() string {
	return fmt.Sprintf("the sign-in of %s (section %s)", s.account.who(), s.kind.Section)
}

// SignIn returns a token for another account at the service's Keystone. It tries once, keeps nothing and needs no place among the calls.
// Its error does not name the user, because people type their passwords into the wrong field.
func (s *Service) SignIn(ctx context.Context, a Account) (string, error) {
	text, _, err := s.newToken(ctx, a, "a user's sign-in")
	return text, err
}

func (s *Service) newToken(ctx context.Context, a Account, call string) (text string, t Token, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.account.Timeout)
	defer cancel()
	keystone := &gophercloud.ServiceClient{
		ProviderClient: &gophercloud.ProviderClient{HTTPClient: *s.bounded},
		Endpoint:       s.account.keystone(),
	}
	keystone.UserAgent.Prepend(userAgent)
	result := tokens.Create(ctx, keystone, a.login())
	if answer, ok := errors.AsType[gophercloud.ErrUnexpectedResponseCode](result.Err); ok {
		return "", t, refusal("Keystone", call, answer.Actual, hide(answer.Body, a.Password, a.CredentialSecret))
	}
	text = result.Header.Get("X-Subject-Token")
	switch _, noJSON := errors.AsType[*json.SyntaxError](result.Err); {
	case result.Err != nil && !noJSON:
		err = cause(result.Err)
	case text == "" || result.Result.ExtractInto(&t) != nil:
		err = errNoToken
	default:
		return text, t, nil
	}
	return "", Token{}, &Error{Service: "Keystone", Call: call, Err: err}
}

// keystone returns the address of the Identity API.
func (a Account) keystone() string {
	return strings.TrimSuffix(strings.TrimRight(a.AuthURL, "/"), "/v3") + "/v3/"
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
