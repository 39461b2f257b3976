// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
)

var companySettings = sso.Settings{Issuer: "https://login.example", GroupsClaim: "roles"}

func TestGrantsFile(t *testing.T) {
	grants, err := parseGrants([]byte(`---
roles:
  - {group: "cn=metal,dc=example", role: Operator}
  - {group: 007, role: member, project: 0123}
  - issuer: https://ci.example
    claims: {repository: infra/metal, ref_protected: true}
    role: admin
blocked: ["oidc:bob", u-7]
`), companySettings)
	require.NoError(t, err)
	assert.Equal(t, policy.Grants{Blocked: []string{"bob", "u-7"}, List: []policy.Grant{
		policy.NewGrant("https://login.example", map[string]string{"roles": "cn=metal,dc=example"}, policy.Member, ""),
		policy.NewGrant("https://login.example", map[string]string{"roles": "007"}, policy.Member, "0123"),
		policy.NewGrant("https://ci.example", map[string]string{"repository": "infra/metal", "ref_protected": "true"}, policy.Admin, ""),
	}}, grants)
}

func TestGrantsFileMistakes(t *testing.T) {
	const good = "roles:\n- {group: a, role: admin}\n"
	for text, want := range map[string]string{
		"":                                   `wanted the key "roles"`,
		"ann:admin\n":                        `wanted the key "roles"`,
		"- {group: a, role: admin}":          `wanted the key "roles"`,
		good + "block: [a]":                  `unknown key "block"`,
		good + "blocked: [{a: b}]":           "line 3: wanted the name",
		good + "---\nblocked: [a]":           "one YAML document",
		good + "- {role: admin}":             "line 3: it names neither a group nor claims",
		good + "- {group: a}":                `the role is ""`,
		good + "- {group: a, role: service}": `the role is "service"`,
		good + "- admin":                     "wanted keys and values",

		good + "- {group: a, role: admin, project: }":               "project: wanted one value",
		good + "- {group: a, role: admin, projekt: b}":              `unknown key "projekt"`,
		good + "- {group: [a, b], role: admin}":                     "group: wanted one value",
		good + "- {group: a, role: reader, role: admin}":            "each key once",
		good + "- {group: a, claims: , role: admin}":                "claims: wanted names",
		good + "- {group: a, claims: {roles: b}, role: admin}":      "the same thing",
		good + "- {group: a, issuer: 'http://ci.lan', role: admin}": "issuer: wanted https",
	} {
		_, err := parseGrants([]byte(text), companySettings)
		assert.ErrorContains(t, err, want, text)
	}
}
