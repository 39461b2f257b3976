// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"cmp"
	"errors"
	"net/http"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth/signouts"
	"ferrite/httpapi/internal/limits"
	"ferrite/internal/openstack/keystone"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// A Keystone session is its token and its stamp, sealed into the cookie. It also ends when its token expires or is revoked.

const (
	maxCookie = 4096 // bytes that every browser keeps
	maxLogin  = 4096 // bytes of user, password and scope together
)

// ScopeArguments are the query arguments of a sign-in with Keystone.
var ScopeArguments = []string{"domain", "project", "project_domain", "system"}

// errWrongLogin names every cause, because Keystone does not say which one it is.
var errWrongLogin = unauthorized("Incorrect user, password, domain or project, or the user has no role in this scope.")

// isSignIn reports whether a request asks for a session. No other request is authenticated by a password.
func isSignIn(h *fasthttp.RequestHeader, path []byte) bool {
	return string(path) == "/v1/x/login" && h.IsPost()
}

// signIn trades a request's password for a token. Attempts from one address take turns, so that each sees the earlier failures.
// The wait for a turn counts toward the deadline, or a silent Keystone would let the attempts fill the API's connections.
func (k *tokens) signIn(c Credentials) (string, error) {
	login, err := parseLogin(c)
	if err != nil {
		return "", err
	}
	deadline := time.Now().Add(k.validator.Timeout())
	leave, _ := k.turns.Enter(limits.AddressKey(c.From), k.validator.Timeout())
	defer leave()
	if wait := k.backoff.wait(c.From); wait > 0 {
		return "", lockedOut(wait)
	}
	text, err := k.validator.SignIn(login, deadline)
	switch {
	case errors.Is(err, keystone.ErrRefused):
		k.backoff.failed(c.From)
		return "", errWrongLogin
	case err != nil:
		k.warn("cannot sign users in at Keystone", err)
		return "", &wire.Refusal{Status: http.StatusServiceUnavailable, Text: "Keystone could not check the password; the conductor's log says why. Try again later."}
	}
	k.backoff.succeeded(c.From)
	return text, nil
}

// parseLogin reads user and password from the Basic credentials, and the scope from the query.
func parseLogin(c Credentials) (l keystone.Login, err error) {
	header := string(c.Header.Peek("Authorization"))
	if header == "" {
		return l, errNoPassword
	}
	if l.User, l.Password, err = ParseBasic(header); err != nil {
		return l, err
	}
	arg := func(name string) string { return string(c.Query.Peek(name)) }
	l.Domain, l.Project = arg("domain"), arg("project")
	l.ProjectDomain = cmp.Or(arg("project_domain"), l.Domain)
	switch system := arg("system"); {
	case (system == "") == (l.Project == ""), system != "" && system != "all":
		return l, refuse(node.Invalid, "A sign-in with Keystone needs one scope: wanted either project=NAME or system=all in the query.")
	case l.User == "" || l.Password == "":
		return l, errWrongLogin
	case len(l.User)+len(l.Password)+len(l.Domain)+len(l.Project)+len(l.ProjectDomain) > maxLogin:
		return l, refuse(node.Invalid, "User, password, domain and project are too long: wanted at most %d bytes together.", maxLogin)
	}
	return l, nil
}

// Open implements Sessions.
func (k *tokens) Open(h *fasthttp.RequestHeader, c Caller, overTLS bool) (setCookie string, err error) {
	if !hasPassword(h) {
		return "", errNoPassword
	}
	secret := stamped(c.Token, k.signOuts.Stamp(c.UserID, c.Expires))
	setCookie = cookie(h, overTLS, k.signer.Seal(c.Expires, secret), max(1, int(time.Until(c.Expires).Seconds())))
	if len(setCookie) > maxCookie {
		return "", refuse(node.Invalid, "Keystone's token has %d bytes, too many for a cookie: wanted Fernet tokens.", len(c.Token))
	}
	return setCookie, nil
}

// End implements Sessions. It revokes the token, which other conductors may still have in their caches.
func (k *tokens) End(h *fasthttp.RequestHeader, overTLS bool) (setCookie, user string, stamp signouts.Stamp) {
	text, stamp := k.session(h)
	t, err := k.validator.Validate(text)
	if err == nil {
		err = k.validator.Revoke(text)
	}
	if err != nil && !errors.Is(err, keystone.ErrInvalid) {
		k.warn("cannot revoke the token of a session", err)
	}
	return cookie(h, overTLS, "", -1), t.User, stamp
}

// session returns the token in a request's cookie, or "", and its stamp.
func (k *tokens) session(h *fasthttp.RequestHeader) (string, signouts.Stamp) {
	now := time.Now()
	return cutStamp(cmp.Or(k.signer.Unseal(string(h.Cookie(secureCookie)), now), k.signer.Unseal(string(h.Cookie(plainCookie)), now)))
}
