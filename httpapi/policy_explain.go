// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/policy"
)

// explainPolicy is GET /v1/x/policy/explain?user=&verb=&node=. Without a node it answers for a resource that the user's
// project owns.
func explainPolicy(r *request) error {
	if err := r.allow("user", "verb", "node"); err != nil {
		return err
	}
	verb, _ := r.arg("verb")
	rule, ok := policy.Find(verb)
	if !ok {
		return invalid("Unknown verb %q: wanted one of %s, or a rule that \"ferrite policy list\" shows.", verb, strings.Join(slices.Sorted(maps.Keys(policy.Verbs)), ", "))
	}
	rule = r.s.rules.Of(rule)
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
	b, err := json.Marshal(map[string]any{
		"allowed": rule.Allows(who, t), "rule": rule.Name, "needs": rule.Needs(), "has": who.Position(t), "source": source,
		"owner": t.Owner, "lessee": t.Lessee,
	})
	if err != nil {
		return err
	}
	r.json(http.StatusOK, append(r.buffer(), b...))
	return nil
}

// principalNamed resolves the caller ("" or its name), another http_basic user or a persona, and says where the role comes from.
func (r *request) principalNamed(user string) (who policy.Principal, source string, err error) {
	s := r.s
	switch {
	case s.cfg.Tokens != nil:
		source = "the Keystone token"
	case s.auth == nil:
		source = "auth_strategy noauth, which makes everybody an admin"
	case s.roles.name == "":
		source = "the default without a roles_file"
	default:
		source = "roles_file"
	}
	persona, isPersona := policy.ParsePersona(user)
	refusal := r.require(policy.Must("policy:explain_user"), policy.Target{})
	switch {
	case user == "" || user == r.user:
		return r.who, source, nil
	case s.auth != nil && refusal == nil && s.auth.knows(user):
		return s.roles.of(user), source, nil
	case isPersona:
		return persona, "the persona asked about", nil
	case s.cfg.Tokens != nil:
		return who, "", invalid("The roles of %q are in Keystone: wanted your own name, ROLE@system or ROLE@PROJECT_ID. \"openstack role assignment list --user\" shows them.", user)
	case s.auth == nil:
		return r.who, source, nil
	case refusal != nil:
		return who, "", refusal
	default:
		return who, "", refuse(node.NotFound, "User %q is not in htpasswd_file.", user)
	}
}
