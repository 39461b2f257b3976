// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
)

func explainRoutes() []route {
	decision := openapi.Titled("PolicyDecision", openapi.Object("allowed!", "bool", "rule!", "string", "needs!", "string", "has!", "string",
		"source!", "string", "owner!", "string", "lessee!", "string"))
	return []route{{
		method: get, path: "/x/policy/explain", rule: policy.Must("policy:explain"), handle: strict(explainPolicy),
		doc: openapi.OK("Explain an access decision", decision, "user", "verb", "node"),
	}}
}

// explainPolicy is GET /v1/x/policy/explain?user=&verb=&node=. Without a node it answers for a resource that the user's
// project owns.
func explainPolicy(r *request) error {
	verb, _ := r.arg("verb")
	rule, ok := policy.Find(verb)
	if !ok {
		return invalid("Unknown verb %q: wanted one of %s, or a rule that \"ferrite policy list\" shows.", verb, strings.Join(slices.Sorted(maps.Keys(policy.Verbs)), ", "))
	}
	user, _ := r.arg("user")
	who, source, err := r.principalNamed(user)
	if err != nil {
		return err
	}
	t := policy.Target{Owner: who.Project}
	if ident, _ := r.arg("node"); ident != "" {
		n, err := r.findNode(ident)
		if err != nil {
			return err
		}
		t = targetOf(n)
	}
	return r.document(map[string]any{
		"allowed": rule.Allows(who, t), "rule": rule.Name, "needs": rule.Needs(who), "has": who.Position(t), "source": source,
		"owner": t.Owner, "lessee": t.Lessee,
	})
}

// principalNamed resolves the caller ("" or its name), another user or a persona, and says where the role comes from.
func (r *request) principalNamed(user string) (who policy.Principal, source string, err error) {
	a := r.s.auth
	if user == "" || user == r.user {
		if source = a.RoleSource; !r.via.IsZero() {
			_, source = a.Present(r.via)
		}
		return r.who, source, nil
	}
	if a.Lookup != nil { // not everybody may learn which users there are
		err = r.require(policy.Must("policy:explain_user"), policy.Target{})
		if who, ok := a.Lookup(user); ok && err == nil {
			return r.s.policy.Load().Bind(who, nil), a.RoleSource, nil
		}
		if who, source, ok := a.Company.Explain(user); ok && err == nil {
			return r.s.policy.Load().Bind(who, nil), source, nil
		}
	}
	if persona, ok := r.s.policy.Load().Persona(user); ok {
		return persona, "the persona asked about", nil
	}
	return r.who, a.RoleSource, cmp.Or(err, a.Unknown(user))
}
