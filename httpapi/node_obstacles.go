// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"time"

	"ferrite/httpapi/internal/obstacle"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
)

var (
	getDoubt         = policy.Must("doubt:get")
	getTeardownLimit = policy.Must("teardown_limit:get")
)

func obstacleRoutes() []route {
	return []route{{
		method: get, path: "/x/nodes/{node}/obstacles", rule: policy.Must("node:obstacles:get"), handle: strict(withNode(listObstacles)), plans: true,
		doc: openapi.OK("List all that stands in the way of a node's requests", openapi.For[obstacle.List]("Obstacles")),
	}}
}

// listObstacles is GET /v1/x/nodes/{node}/obstacles (P6).
func listObstacles(r *request, n *node.Node) error {
	return r.document(r.s.obstacleViewer(r.who).List(n))
}

// obstacleViewer reads once what concerns the whole cluster. Any refusal reveals that there is doubt or a tripped limit, but their
// times are only for those who may read their records (A2).
func (s *Server) obstacleViewer(who policy.Principal) *obstacle.Viewer {
	v := &obstacle.Viewer{
		Hardware: s.cfg.Hardware,
		May:      func(rule *policy.Rule, n *node.Node) bool { return rule.Allows(who, targetOf(n)) },
	}
	if s.cfg.Teardowns != nil {
		limit := s.cfg.Teardowns.Status()
		v.Tripped = limit.Tripped
		if getTeardownLimit.AllowsAll(who) {
			v.TrippedAt = limit.TrippedAt
		}
	}
	if s.cfg.Doubts != nil && getDoubt.AllowsAll(who) {
		v.DoubtSince = s.cfg.Doubts.Status().since()
	}
	return v
}

// since returns when the first evidence was found; zero = there is none.
func (s DoubtStatus) since() (first time.Time) {
	for _, e := range s.Evidence {
		first = obstacle.Earlier(first, e.At)
	}
	return first
}
