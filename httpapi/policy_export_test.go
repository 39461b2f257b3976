// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

// RouteRules returns the name of each served route's rule by "METHOD /v1/path". It leaves out the routes that agent and join tokens authenticate.
func (s *Server) RouteRules() map[string]string {
	all := map[string]string{}
	var walk func(*branch)
	walk = func(b *branch) {
		for _, t := range b.methods {
			if !ofAgents[segments(t.path)[0]] && !isJoin(segments(t.path)) {
				all[t.name()] = t.rule.Name
			}
		}
		for _, c := range b.literal {
			walk(c)
		}
		if b.param != nil {
			walk(b.param)
		}
	}
	walk(s.router)
	return all
}

// RuleOf returns the name of the rule that a route would get.
func RuleOf(method, path string) string { return ruleOf(&route{method: method, path: path}).Name }
