// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"strings"

	"ferrite/httpapi/internal/router"
)

// RouteRules returns the name of each served route's rule by "METHOD /v1/path". It leaves out the routes that agent and join tokens
// authenticate, and those of the company sign-in, which come before any role.
func (s *Server) RouteRules() map[string]string {
	all := map[string]string{}
	for _, t := range s.routes() {
		if segs := router.Segments(t.path); !ofAgents[segs[0]] && !isJoin(segs) && !strings.HasPrefix(t.path, "/x/oidc") {
			all[t.name()] = s.routeAt(t.method, t.path).rule.Name
		}
	}
	return all
}

// RuleOf returns the name of the rule that a further route would get if its row named none.
func (s *Server) RuleOf(method, path string) string {
	with := Server{router: newRouter(append(s.routes(), route{method: method, path: path}))}
	return with.routeAt(method, path).rule.Name
}
