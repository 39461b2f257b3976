// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package keystone

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

const (
	maxAnswer  = 1 << 20         // bytes
	renewEarly = time.Minute     // before the validator's own token expires
	loginPause = 2 * time.Second // after a failed sign-in, so that clients do not set its rate
)

// session is the outcome of the validator's last sign-in.
type session struct {
	token, domain string
	err           error
	until         time.Time
}

// statusError is an answer other than success.
type statusError int

func (e statusError) Error() string {
	return fmt.Sprintf("Keystone answered %d %s", int(e), http.StatusText(int(e)))
}

// ask has Keystone validate a token. A 401 is about the validator's own token, so it signs in again, once.
func (v *Validator) ask(ctx context.Context, text string) (Token, error) {
	for refused := ""; ; {
		own := v.signIn(ctx, refused)
		if own.err != nil {
			return Token{}, fmt.Errorf("signing in with the account in keystone_authtoken: %w", own.err)
		}
		t, _, err := v.call(ctx, http.MethodGet, http.Header{"X-Auth-Token": {own.token}, "X-Subject-Token": {text}, "Openstack-Identity-Access-Rules": {"1"}}, nil)
		switch {
		case err == nil:
			t.ServiceDomain = t.domain != "" && t.domain == own.domain
			return t, nil
		case errors.Is(err, statusError(http.StatusNotFound)):
			return Token{}, ErrInvalid
		case errors.Is(err, statusError(http.StatusUnauthorized)) && refused == "":
			refused = own.token
		case errors.Is(err, statusError(http.StatusForbidden)):
			return Token{}, fmt.Errorf("%w: the account in keystone_authtoken needs the role service to validate tokens", err)
		default:
			return Token{}, fmt.Errorf("validating a token: %w", err)
		}
	}
}

// signIn returns the current session, or a new one if it has ended or its token is the refused one.
func (v *Validator) signIn(ctx context.Context, refused string) session {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.now().Before(v.own.until) && (v.own.err != nil || v.own.token != refused) {
		return v.own
	}
	body, err := json.Marshal(v.cfg.login().Request())
	if err != nil {
		return session{err: err}
	}
	// The empty idempotency key is not sent; it lets net/http retry on a kept connection that the server has just closed.
	t, text, err := v.call(ctx, http.MethodPost, http.Header{"Content-Type": {"application/json"}, "X-Idempotency-Key": nil}, body)
	if err == nil && text == "" {
		err = errors.New("the answer has no X-Subject-Token header")
	}
	v.own = session{token: text, domain: t.domain, until: t.Expires.Add(-renewEarly)}
	if err != nil {
		v.own = session{err: err, until: v.now().Add(loginPause)}
	}
	return v.own
}

// call sends a request to /v3/auth/tokens and returns the token that the answer describes, with its text.
func (v *Validator) call(ctx context.Context, method string, header http.Header, body []byte) (Token, string, error) {
	q, err := http.NewRequestWithContext(ctx, method, TokensURL(v.cfg.AuthURL)+"?nocatalog", bytes.NewReader(body))
	if err != nil {
		return Token{}, "", err
	}
	q.Header = header
	q.Header.Set("Accept", "application/json")
	q.Header.Set("User-Agent", "ferrite")
	r, err := v.http.Do(q)
	if err != nil {
		return Token{}, "", err
	}
	defer r.Body.Close()
	data, err := io.ReadAll(io.LimitReader(r.Body, maxAnswer))
	if err != nil {
		return Token{}, "", err
	}
	if r.StatusCode >= http.StatusMultipleChoices {
		return Token{}, "", statusError(r.StatusCode)
	}
	t, err := parseToken(data)
	return t, r.Header.Get("X-Subject-Token"), err
}

func parseToken(data []byte) (Token, error) {
	var answer struct {
		Token struct {
			ExpiresAt     time.Time `json:"expires_at"`
			User, Project named
			Roles         []named
			System        struct{ All bool }
			Credential    struct {
				Rules []accessRule `json:"access_rules"`
			} `json:"application_credential"`
		}
	}
	a := &answer.Token
	if json.Unmarshal(data, &answer) != nil || a.User.Name == "" || a.ExpiresAt.IsZero() {
		return Token{}, errors.New("the answer describes no token: wanted Identity API v3 at keystone_authtoken.auth_url")
	}
	t := Token{User: a.User.Name, UserID: a.User.ID, System: a.System.All, ProjectID: a.Project.ID, Project: a.Project.Name, Expires: a.ExpiresAt}
	t.Rules = newAccessRules(a.Credential.Rules)
	if a.Project.Domain != nil {
		t.domain = a.Project.Domain.ID
	}
	for _, role := range a.Roles {
		t.Roles = append(t.Roles, role.Name)
	}
	return t, nil
}
