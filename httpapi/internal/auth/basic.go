// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"encoding/base64"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/internal/auth/people"
	"ferrite/httpapi/internal/auth/signouts"
	"ferrite/httpapi/internal/auth/userfiles"
	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/internal/text/textfile"
	"ferrite/node/inventory/wire"
)

var errNoPassword = basicRefusal(http.StatusUnauthorized, "Authorization required")

func basicRefusal(status int, text string) *wire.Refusal {
	return &wire.Refusal{Status: status, Text: text, Form: wire.AppendAuth}
}

// lockedOut answers an address that has sent too many wrong passwords.
func lockedOut(wait time.Duration) *wire.Refusal {
	e := basicRefusal(http.StatusTooManyRequests, "Too many wrong passwords from this address; wait as long as Retry-After says")
	e.Reason, e.RetryAfter = limits.ReasonPassword, int(wait.Seconds())+1
	return e
}

// BasicConfig configures the strategy http_basic.
type BasicConfig struct {
	UsersFile string
	RolesFile string // "" = all users are admins
	Signer    Signer
	SignOuts  *signouts.Registry
	Logger    *slog.Logger

	Tokens  *apitoken.Registry
	Replica Replica
	Cluster userfiles.Cluster

	Company sso.Settings     // without an issuer there is no company sign-in; with one it needs People
	People  *people.Registry // in the store of Tokens
}

// Basic authenticates the users of an htpasswd file by their password or by a session cookie, and beside them API tokens and the persons
// of an issuer. An error names the setting that cannot be used.
func Basic(c BasicConfig) (_ *Strategy, err error) {
	if _, _, err := textfile.ReadUsers(c.UsersFile); err != nil { // no user could sign in
		return nil, fmt.Errorf("htpasswd_file: %w", err)
	}
	b := &basic{users: newHtpasswd(c.UsersFile, c.Logger), roles: newRolesFile(c.RolesFile, c.Logger)}
	b.users.loadLocked() // nobody else has it yet
	a := &accounts{passwords: &basicSessions{basic: b, signer: c.Signer, signOuts: c.SignOuts}}
	s := &Strategy{
		Method: a, Name: "http_basic", Required: true, RoleSource: "the default without a roles_file", Sessions: a, Lookup: a.lookup,
		Unknown: unknownUser, SignOuts: c.SignOuts,
		challenge: `Basic realm="Baremetal API"`,
		explicit:  func(h *fasthttp.RequestHeader) bool { return hasPassword(h) && !fromBrowser(h) },
	}
	if c.RolesFile != "" {
		s.RoleSource = "roles_file"
		if err := b.roles.refresh(); err != nil {
			return nil, fmt.Errorf("roles_file: %w", err)
		}
	}
	if c.Company.Issuer != "" {
		if a.company, err = newCompany(c); err != nil {
			return nil, err
		}
		s.Close = a.company.client.Close
	}
	a.tokens = &APITokens{Registry: c.Tokens, basic: b, company: a.company, replica: c.Replica, log: c.Logger}
	s.UserFiles = userfiles.NewRegistry(c.Cluster, a.files, a.tokens.missingCreators)
	a.tokens.userFiles = s.UserFiles
	s.APITokens, s.Company = a.tokens, a.company
	return s, nil
}

type basic struct {
	users *htpasswd
	roles *rolesFile
}

func (b *basic) Authenticate(c Credentials) (Caller, error) {
	header := string(c.Header.Peek("Authorization"))
	if header == "" {
		return Caller{}, errNoPassword
	}
	user, password, err := ParseBasic(header)
	if err != nil {
		return Caller{}, err
	}
	switch ok, wait := b.users.checkFrom(c.From, user, password); {
	case wait > 0:
		return Caller{}, lockedOut(wait)
	case !ok:
		return Caller{}, basicRefusal(http.StatusUnauthorized, "Incorrect username or password")
	}
	return b.roles.admit(user)
}

func (b *basic) lookup(user string, arrived time.Time) (policy.Principal, bool) {
	if known, _ := b.users.has(user, arrived); !known {
		return policy.Principal{}, false
	}
	return b.roles.of(user, arrived), true
}

func hasPassword(h *fasthttp.RequestHeader) bool { return len(h.Peek("Authorization")) > 0 }

// ParseBasic reads an Authorization header. Its refusals have Ironic's words.
func ParseBasic(header string) (user, password string, err error) {
	scheme, value, _ := strings.Cut(header, " ")
	if !strings.EqualFold(scheme, "basic") {
		return "", "", basicRefusal(http.StatusBadRequest, "Unsupported authorization type: "+scheme)
	}
	raw, err := base64.StdEncoding.DecodeString(strings.TrimSpace(value))
	user, password, ok := strings.Cut(string(raw), ":")
	if err != nil || !ok {
		return "", "", basicRefusal(http.StatusBadRequest, "Could not decode authorization header")
	}
	return user, password, nil
}
