// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"bytes"
	"encoding/base64"
	"net/http"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth/signouts"
)

const (
	sessionLifetime = 12 * time.Hour

	// Browsers accept the prefix __Host- only over HTTPS, and then keep other hosts of the domain from setting the cookie.
	plainCookie  = "ferrite"
	secureCookie = "__Host-ferrite"

	// stampMark separates a cookie's stamp from the rest. No Keystone token, signature or text in base64 has it.
	stampMark = "!"
)

// basicSessions authenticates browsers by a signed cookie, which they get for their password. A request with a password is judged by that.
type basicSessions struct {
	basic    *basic
	signer   Signer
	signOuts *signouts.Registry
}

// Authenticate implements Method.
func (s *basicSessions) Authenticate(c Credentials) (Caller, error) {
	if !hasPassword(c.Header) {
		if user, stamp, ok := s.user(c.Header); ok {
			caller, err := s.basic.roles.admit(user)
			caller.Private, caller.Session = true, &stamp
			return caller, err
		}
	}
	return s.basic.Authenticate(c)
}

// Open implements Sessions.
func (s *basicSessions) Open(h *fasthttp.RequestHeader, c Caller, overTLS bool) (setCookie string, err error) {
	if !hasPassword(h) { // a cookie must not extend its own life
		return "", errNoPassword
	}
	expires := time.Now().Add(sessionLifetime)
	stamp := s.signOuts.Stamp(c.User, expires)
	facts, _ := s.facts(c.User, stamp)
	text := base64.RawURLEncoding.EncodeToString([]byte(c.User)) + "." + s.signer.Sign(expires, facts...)
	return cookie(h, overTLS, stamped(text, stamp), int(sessionLifetime.Seconds())), nil
}

// facts returns what a session is bound to. They include the password hash, so a new password ends the user's sessions.
func (s *basicSessions) facts(user string, stamp signouts.Stamp) (facts []string, known bool) {
	hash, known, _ := s.basic.users.lookup(user, "")
	return []string{stamped("session", stamp), user, string(hash)}, known
}

// user returns the user and the stamp of the request's session cookie, if it has a genuine one.
func (s *basicSessions) user(h *fasthttp.RequestHeader) (string, signouts.Stamp, bool) {
	for _, name := range []string{secureCookie, plainCookie} {
		text, stamp := cutStamp(string(h.Cookie(name)))
		encoded, token, found := strings.Cut(text, ".")
		user, err := base64.RawURLEncoding.Strict().DecodeString(encoded)
		if !found || err != nil {
			continue
		}
		if facts, known := s.facts(string(user), stamp); s.signer.Verify(token, time.Now(), facts...) && known {
			return string(user), stamp, true
		}
	}
	return "", "", false
}

func stamped(text string, stamp signouts.Stamp) string {
	return strings.TrimPrefix(string(stamp)+stampMark+text, stampMark)
}

func cutStamp(text string) (string, signouts.Stamp) {
	if stamp, rest, found := strings.Cut(text, stampMark); found {
		return rest, signouts.Stamp(stamp)
	}
	return text, ""
}

func cookie(h *fasthttp.RequestHeader, overTLS bool, value string, maxAge int) string {
	return namedCookie(h, overTLS, "", value, maxAge)
}

// namedCookie returns the Set-Cookie header of a cookie whose name is that of the session's with a suffix.
func namedCookie(h *fasthttp.RequestHeader, overTLS bool, suffix, value string, maxAge int) string {
	name := cookieName(h, overTLS)
	c := http.Cookie{Name: name + suffix, Value: value, Path: "/", MaxAge: maxAge, HttpOnly: true, Secure: name == secureCookie, SameSite: http.SameSiteStrictMode}
	return c.String()
}

func cookieName(h *fasthttp.RequestHeader, overTLS bool) string {
	// Origin shows that a proxy has terminated TLS, whatever headers the proxy adds.
	if overTLS || bytes.HasPrefix(h.Peek("Origin"), []byte("https://")) {
		return secureCookie
	}
	return plainCookie
}
