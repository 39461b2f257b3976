// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"bytes"
	"cmp"
	"net/http"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth/signouts"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/httpapi/tokentext"
	"ferrite/node"
)

// accounts is the strategy http_basic. It hands each kind of credential to the method that knows it.
type accounts struct {
	passwords *basicSessions
	tokens    *APITokens
	company   *Company // nil = there is none
}

// Authenticate implements Method. A token comes before a password, so that a script never gets the rights of a password that happens
// to be in its environment. Both come before a cookie.
func (a *accounts) Authenticate(c Credentials) (Caller, error) {
	text, private := a.token(c.Header)
	if text == "" && !hasPassword(c.Header) {
		text, private = sessionCookie(c.Header), true
	}
	var caller Caller
	var err error
	switch {
	case text == "":
		return a.byPassword(c)
	case tokentext.HasPrefix(text):
		caller, err = a.tokens.authenticate(text)
	case strings.HasPrefix(text, tokentext.SessionPrefix):
		caller, err = a.company.bySession(text)
	default:
		caller, err = a.company.byToken(text)
	}
	caller.Private = private
	return caller, err
}

// token returns the token in a request's headers, or "", and whether shared caches would overlook it. Others are ignored, as the token of
// another service has always been.
func (a *accounts) token(h *fasthttp.RequestHeader) (text string, private bool) {
	if text = string(h.Peek("X-Auth-Token")); a.knows(text) {
		return text, true
	}
	scheme, value, _ := bytes.Cut(h.Peek("Authorization"), []byte(" "))
	if !bytes.EqualFold(scheme, []byte("bearer")) {
		return "", false
	}
	if text = string(bytes.TrimSpace(value)); a.knows(text) || a.company != nil {
		return text, false
	}
	return "", false
}

func (a *accounts) knows(text string) bool {
	ours := tokentext.HasPrefix(text) || strings.HasPrefix(text, tokentext.SessionPrefix)
	return ours || a.company != nil && sso.IsToken(text)
}

// byPassword authenticates a password, which may be an API token, or the cookie that a password has earned.
func (a *accounts) byPassword(c Credentials) (Caller, error) {
	user, password, _ := ParseBasic(string(c.Header.Peek("Authorization"))) // passwords reports a malformed header
	password = strings.TrimSpace(password)                                  // a token from a file often keeps its line end
	switch name, isToken := tokentext.Name(password); {
	case !isToken:
		return a.passwords.Authenticate(c)
	case strings.TrimSpace(user) != name:
		return Caller{}, basicRefusal(http.StatusUnauthorized, "The password is an API token, so the user must be the token's name: "+name)
	}
	return a.tokens.authenticate(password)
}

// lookup implements Strategy.Lookup. Besides users it knows "token:NAME".
func (a *accounts) lookup(user string) (policy.Principal, bool) {
	name, isToken := strings.CutPrefix(user, tokenPrefix)
	if !isToken {
		return a.passwords.basic.lookup(user, time.Now())
	}
	t := a.tokens.Find(name)
	if t == nil {
		return policy.Principal{}, false
	}
	return a.tokens.present(IdentityOf(t)).Principal, true
}

// unknownUser implements Strategy.Unknown.
func unknownUser(user string) error {
	switch {
	case strings.HasPrefix(user, tokenPrefix):
		return refuse(node.NotFound, `There is no %q. "ferrite token list" shows the tokens.`, tokentext.Mask(user))
	case strings.HasPrefix(user, personPrefix):
		return refuse(node.Invalid, `There is no record of %q, whose groups are at the issuer. "ferrite person list" shows who has signed in; or ask for ROLE@system or ROLE@PROJECT.`, user)
	default:
		return refuse(node.NotFound, "User %q is not in htpasswd_file.", user)
	}
}

// Open implements Sessions. Only a password earns a cookie here: one for a token would outlive its revocation.
func (a *accounts) Open(h *fasthttp.RequestHeader, c Caller, overTLS bool) (setCookie string, err error) {
	if !c.Via.IsZero() {
		return "", basicRefusal(http.StatusUnauthorized, "A token opens no session: sign in with the password of a user.")
	}
	return a.passwords.Open(h, c, overTLS)
}

// End implements Sessions. The session of "ferrite login" comes as a token.
func (a *accounts) End(h *fasthttp.RequestHeader, overTLS bool) (setCookie, user string, stamp signouts.Stamp) {
	user, stamp, _ = a.passwords.user(h)
	token, _ := a.token(h)
	if s := a.company.unsealSession(cmp.Or(token, sessionCookie(h))); s.Person != nil {
		user, stamp = personPrefix+s.Person.Name, s.Stamp
	}
	return cookie(h, overTLS, "", -1), user, stamp
}
