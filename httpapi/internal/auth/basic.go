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

	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/wire"
	"ferrite/internal/textfile"
	"ferrite/node"
	"ferrite/policy"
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

// Basic authenticates the users of an htpasswd file by their password or by a session cookie. Without a file of roles, all of them
// are admins. An error names the setting whose file cannot be used.
func Basic(usersPath, rolesPath string, signer Signer, log *slog.Logger) (*Strategy, error) {
	if _, _, err := textfile.ReadUsers(usersPath); err != nil { // no user could sign in
		return nil, fmt.Errorf("htpasswd_file: %w", err)
	}
	b := &basic{users: newHtpasswd(usersPath, log), roles: &rolesFile{name: rolesPath, log: log}}
	b.users.loadLocked() // nobody else has it yet
	source := "the default without a roles_file"
	if rolesPath != "" {
		source = "roles_file"
		if err := b.roles.refresh(); err != nil {
			return nil, fmt.Errorf("roles_file: %w", err)
		}
	}
	sessions := &basicSessions{basic: b, signer: signer}
	return &Strategy{
		Method: sessions, Name: "http_basic", Required: true, RoleSource: source, Sessions: sessions, Lookup: b.lookup,
		Unknown:   func(user string) error { return refuse(node.NotFound, "User %q is not in htpasswd_file.", user) },
		challenge: `Basic realm="Baremetal API"`,
		explicit:  func(h *fasthttp.RequestHeader) bool { return hasPassword(h) && !fromBrowser(h) },
	}, nil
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
	return Caller{Principal: b.roles.of(user), User: user}, nil
}

func (b *basic) lookup(user string) (policy.Principal, bool) {
	if _, known, _ := b.users.lookup(user, ""); !known {
		return policy.Principal{}, false
	}
	return b.roles.of(user), true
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
