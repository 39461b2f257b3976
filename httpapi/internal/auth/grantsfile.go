// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/internal/text/textfile"
)

// ReadGrants reads the file oidc.roles_file. One bad rule fails the whole file, because the rest of a rule could give more than was meant.
func ReadGrants(s sso.Settings) (policy.Grants, error) {
	text, err := textfile.Read(s.RolesFile)
	if err != nil {
		return policy.Grants{}, err
	}
	grants, err := parseGrants(text, s)
	if err != nil {
		return policy.Grants{}, fmt.Errorf("%s: %w", s.RolesFile, err)
	}
	return grants, nil
}

func parseGrants(text []byte, s sso.Settings) (grants policy.Grants, err error) {
	var file map[string][]yaml.Node
	d := yaml.NewDecoder(bytes.NewReader(text))
	err = d.Decode(&file)
	wrongShape := errors.As(err, new(*yaml.TypeError)) || errors.Is(err, io.EOF)
	switch {
	case wrongShape, err == nil && len(file["roles"]) == 0:
		return grants, errors.New(`wanted the key "roles" with a list of rules like {group: metal-admins, role: admin}, and optionally "blocked" with a list of users`)
	case err != nil:
		return grants, err
	case !errors.Is(d.Decode(new(yaml.Node)), io.EOF):
		return grants, errors.New(`wanted one YAML document, found more after a line "---"`)
	}
	for key := range file {
		if key != "roles" && key != "blocked" {
			return grants, fmt.Errorf(`unknown key %q: wanted "roles" or "blocked"`, key)
		}
	}
	for _, rule := range file["roles"] {
		g, err := parseGrant(&rule, s)
		if err != nil {
			return grants, fmt.Errorf("the rule in line %d: %w", rule.Line, err)
		}
		grants.List = append(grants.List, g)
	}
	for _, item := range file["blocked"] {
		user, ok := textOf(&item)
		if !ok {
			return grants, fmt.Errorf("line %d: wanted the name or the subject of a user", item.Line)
		}
		grants.Blocked = append(grants.Blocked, strings.TrimPrefix(user, personPrefix))
	}
	return grants, nil
}

func parseGrant(rule *yaml.Node, s sso.Settings) (policy.Grant, error) {
	var fields, claimNodes map[string]yaml.Node
	if rule.Decode(&fields) != nil {
		return policy.Grant{}, errors.New("wanted keys and values like {group: metal-admins, role: admin}, each key once")
	}
	if n, ok := fields["claims"]; ok && (n.Decode(&claimNodes) != nil || len(claimNodes) == 0) {
		return policy.Grant{}, errors.New("claims: wanted names and values like {hd: example.com}, each name once")
	}
	delete(fields, "claims")
	values, err := textsOf(fields)
	claims, errClaims := textsOf(claimNodes)
	if err := errors.Join(err, errClaims); err != nil {
		return policy.Grant{}, err
	}
	for key := range values {
		if !slices.Contains([]string{"group", "issuer", "role", "project"}, key) {
			return policy.Grant{}, fmt.Errorf("unknown key %q: wanted group, claims, issuer, role or project", key)
		}
	}
	issuer, role := s.Issuer, policy.ParseRole(values["role"])
	if other, ok := values["issuer"]; ok {
		if err := sso.CheckURL(other); err != nil {
			return policy.Grant{}, fmt.Errorf("issuer: %w", err)
		}
		issuer = other
	}
	if group, ok := values["group"]; ok {
		if _, twice := claims[s.GroupsClaim]; twice {
			return policy.Grant{}, fmt.Errorf("group and the claim %s are the same thing: wanted one of them", s.GroupsClaim)
		}
		claims[s.GroupsClaim] = group
	}
	switch {
	case len(claims) == 0:
		return policy.Grant{}, errors.New("it names neither a group nor claims, so it would apply to everybody whom the issuer knows")
	case role == policy.None:
		return policy.Grant{}, fmt.Errorf("the role is %q: wanted %s", values["role"], policy.RoleLabels)
	}
	return policy.NewGrant(issuer, claims, role, values["project"]), nil
}

// textsOf refuses empty values, as a template leaves them for an unset variable: an empty project would mean the whole system.
func textsOf(nodes map[string]yaml.Node) (map[string]string, error) {
	texts := map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(nodes)) {
		text, ok := textOf(new(nodes[key]))
		if !ok {
			return nil, fmt.Errorf("%s: wanted one value that is not empty; for several, write a rule for each", key)
		}
		texts[key] = text
	}
	return texts, nil
}

func textOf(n *yaml.Node) (text string, ok bool) {
	err := n.Decode(&text)
	return text, err == nil && text != ""
}
