// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node/inventory/advice"
)

// maxAdvised bounds the nodes of one request for advice.
const maxAdvised = 100

// adviceList has the next steps by the names or UUIDs that the caller gave.
type adviceList struct {
	Advice map[string]advice.Step `json:"advice"`
}

func adviceRoutes() []route {
	return []route{{
		method: get, path: "/x/advice", rule: policy.Must("node:obstacles:get"), handle: strict(showAdvice),
		doc: openapi.OK("Show the next step after a failure", openapi.For[adviceList]("Advice"), "node", "verb", "target", "status"),
	}}
}

// showAdvice is GET /v1/x/advice. It treats a node that the caller may not see like one that needs no advice (A2).
func showAdvice(r *request) error {
	idents := r.args("node")
	if len(idents) == 0 || len(idents) > maxAdvised {
		return invalid("Invalid node: wanted this argument 1 to %d times, found it %d times.", maxAdvised, len(idents))
	}
	status, err := r.intArg("status", 0, 0, 599)
	if err != nil {
		return err
	}
	verb, _ := r.arg("verb")
	target, _ := r.arg("target")
	failure := advice.Failure{Verb: verb, Target: target, Status: status}

	list := adviceList{Advice: map[string]advice.Step{}}
	for _, ident := range idents {
		n := r.lookupNode(ident)
		if n == nil || !r.route.rule.Allows(r.who, targetOf(n)) {
			continue
		}
		if step := failure.Next(n); step.Kind != "" {
			list.Advice[ident] = step
		}
	}
	return r.document(list)
}
