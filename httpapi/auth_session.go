// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"encoding/base64"
	"net/http"
	"strings"
	"time"

	"ferrite/node"
)

const (
	sessionLifetime = 12 * time.Hour

	// Browsers accept the prefix __Host- only over HTTPS, and then keep other hosts of the domain from setting the cookie.
	plainCookie  = "ferrite"
	secureCookie = "__Host-ferrite"

	headerUI   = "Ferrite-UI"   // marks the dashboard's requests
	headerAuth = "Ferrite-Auth" // tells the dashboard the auth_strategy in a 401
)

// logIn is POST /v1/x/login. It trades Basic credentials for a session cookie.
func logIn(r *request) error {
	if err := r.checkSessions(); err != nil {
		return err
	}
	if len(r.ctx.Request.Header.Peek("Authorization")) == 0 { // a cookie must not extend its own life
		r.s.unauthorized(r, http.StatusUnauthorized, "Authorization required")
		return nil
	}
	facts, _ := r.s.sessionFacts(r.user)
	token := r.s.signer().sign(time.Now().Add(sessionLifetime), facts...)
	r.setSessionCookie(base64.RawURLEncoding.EncodeToString([]byte(r.user))+"."+token, int(sessionLifetime.Seconds()))
	return showCaller(r)
}

// logOut is POST /v1/x/logout. It needs no credentials, so a user who has lost all roles can still sign out.
func logOut(r *request) error {
	if err := r.checkSessions(); err != nil {
		return err
	}
	r.user, _ = r.sessionUser() // for the audit line
	r.setSessionCookie("", -1)
	r.empty(http.StatusNoContent)
	return nil
}

func (r *request) checkSessions() error {
	if r.s.auth == nil {
		return refuse(node.Forbidden, "This conductor has no sign-in: wanted auth_strategy http_basic, found %s.", r.s.authStrategy())
	}
	return r.allow()
}

// sessionFacts include the password hash, so a new password ends the user's sessions.
func (s *Server) sessionFacts(user string) (facts []string, known bool) {
	hash, known, _ := s.auth.remembered(user, "")
	return []string{"session", user, string(hash)}, known
}

// sessionUser returns the user of the request's session cookie, if it has a valid one.
func (r *request) sessionUser() (string, bool) {
	for _, name := range []string{secureCookie, plainCookie} {
		encoded, token, found := strings.Cut(string(r.ctx.Request.Header.Cookie(name)), ".")
		user, err := base64.RawURLEncoding.Strict().DecodeString(encoded)
		if !found || err != nil {
			continue
		}
		if facts, known := r.s.sessionFacts(string(user)); r.s.signer().verify(token, time.Now(), facts...) && known {
			return string(user), true
		}
	}
	return "", false
}

func (r *request) setSessionCookie(value string, maxAge int) {
	c := http.Cookie{Name: plainCookie, Value: value, Path: "/", MaxAge: maxAge, HttpOnly: true, SameSite: http.SameSiteStrictMode} //nolint:gosec // Secure needs HTTPS
	// Origin shows that a proxy has terminated TLS, whatever headers the proxy adds.
	if r.s.cfg.TLS != nil || bytes.HasPrefix(r.ctx.Request.Header.Peek("Origin"), []byte("https://")) {
		c.Name, c.Secure = secureCookie, true
	}
	r.header("Set-Cookie", c.String())
}

// challenge says how to authenticate. The dashboard gets no WWW-Authenticate, which would open the browser's own password dialog.
func (r *request) challenge(scheme string) {
	if h := &r.ctx.Request.Header; len(h.Peek(headerUI)) > 0 || r.wantsWebSocket() && fromBrowser(h) {
		r.header(headerAuth, r.s.authStrategy())
		return
	}
	r.header("WWW-Authenticate", scheme)
}

func (s *Server) authStrategy() string {
	switch {
	case s.cfg.Tokens != nil:
		return "keystone"
	case s.auth != nil:
		return "http_basic"
	}
	return "noauth"
}
