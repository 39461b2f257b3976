// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"errors"
	"net/http"
	"strconv"
	"time"

	"ferrite/httpapi/wire"
	"ferrite/internal/keystone"
	"ferrite/policy"
)

// Tokens validates Keystone tokens; keystone.Validator implements it.
type Tokens interface {
	// Validate returns keystone.ErrInvalid for a bad token, and another error if it cannot tell.
	Validate(token string) (keystone.Token, error)
	// URL is where clients get tokens.
	URL() string
	// Close releases idle connections. Shutdown calls it.
	Close()
}

// checkToken authenticates a request by its X-Auth-Token and answers it if that fails.
func (s *Server) checkToken(r *request) (stop bool) {
	t, err := s.cfg.Tokens.Validate(string(r.ctx.Request.Header.Peek("X-Auth-Token")))
	switch {
	case errors.Is(err, keystone.ErrInvalid):
		r.challenge("Keystone uri=" + strconv.Quote(s.cfg.Tokens.URL()))
		r.json(http.StatusUnauthorized, append(r.buffer(),
			`{"error":{"code":401,"title":"Unauthorized","message":"The request you have made requires authentication."}}`...))
		return true
	case err != nil:
		if minute := time.Now().Unix() / 60; s.keystoneWarned.Swap(minute) != minute {
			s.cfg.Logger.Warn("cannot validate Keystone tokens", "error", err)
		}
		r.fail(&wire.Refusal{Status: http.StatusServiceUnavailable, Text: "Keystone could not validate the token; the conductor's log says why. Try again later."})
		return true
	}
	r.user, r.userID, r.who = t.User, t.UserID, s.principalOf(t)
	if t.ProjectID != "" {
		r.tell("project", t.ProjectID)
	}
	return false
}

// principalOf maps a token to roles and scope.
func (s *Server) principalOf(t keystone.Token) policy.Principal {
	who := policy.Principal{System: t.System, Project: t.ProjectID}.WithRoles(t.Roles...)
	// Project names are unique only within a domain, so the name alone must not elevate.
	if who.Service && t.ServiceDomain && s.cfg.ServiceProject != "" && t.Project == s.cfg.ServiceProject {
		return policy.Principal{System: true, Role: policy.Member}
	}
	return who
}
