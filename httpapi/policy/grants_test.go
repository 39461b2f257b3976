// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// A7: every rule that allows a limited principal allows its limit too.
func TestWithinNeverGivesMoreThanTheLimit(t *testing.T) {
	var all []Principal
	for role := None; role <= Admin; role++ {
		all = append(all, Principal{Role: role, System: true}, Principal{Role: role, Project: "a"}, Principal{Role: role, Project: "b"}, Principal{Role: role})
	}
	assert.Equal(t, Member, Principal{Role: Admin, Project: "a"}.Within(Principal{Role: Member, System: true}).Role)
	for _, wanted := range all {
		assert.Equal(t, wanted, wanted.Within(SystemAdmin()))
		for _, limit := range all {
			for _, rule := range Rules {
				for _, target := range []Target{{}, {Owner: "a"}, {Lessee: "a"}, {Owner: "b", Lessee: "a"}} {
					if both := rule.Allows(limit, target) && rule.Allows(wanted, target); rule.Allows(wanted.Within(limit), target) && !both {
						t.Fatalf("%s within %s passes %s on %+v", wanted, limit, rule.Name, target)
					}
				}
			}
		}
	}
}

func TestGrants(t *testing.T) {
	group := func(name string) map[string]string { return map[string]string{"groups": name} }
	gs := Grants{List: []Grant{
		NewGrant("i", group("blue"), Member, "blue"), NewGrant("i", group("red"), Admin, "red"), NewGrant("i", group("all"), Reader, ""),
		NewGrant("i", map[string]string{"groups": "blue", "amr": "mfa"}, Admin, ""), NewGrant("other", group("blue"), Admin, ""), NewGrant("i", nil, Admin, ""),
	}}
	person := func(values ...string) *Person {
		stated := Claims{"groups": {Values: values}, "amr": {Values: values}}
		return &Person{Issuer: "i", Subject: "u-1", Name: "Ann", Matched: gs.Match("i", stated, nil)}
	}
	assert.Equal(t, None, gs.Of(person("guests"), "").Role)
	assert.Equal(t, Principal{Role: Member, Project: "blue"}, gs.Of(person("red", "blue"), ""), "the first project, and not the role of another")
	assert.Equal(t, Principal{Role: Admin, Project: "red"}, gs.Of(person("red", "blue"), "red"))
	assert.Equal(t, None, gs.Of(person("blue"), "red").Role)
	assert.Equal(t, Principal{Role: Reader, System: true}, gs.Of(person("red", "all"), ""))
	assert.Equal(t, Principal{Role: Reader, Project: "blue"}, gs.Of(person("red", "all"), "blue"))
	assert.Equal(t, SystemAdmin(), gs.Of(person("blue", "mfa"), ""))
	assert.Equal(t, []string{"blue", "red"}, gs.Projects(person("red", "blue", "all")))

	signedIn := person("blue")
	gs.List = []Grant{NewGrant("i", group("new"), Admin, ""), NewGrant("i", group("blue"), Reader, "blue")}
	assert.Equal(t, Principal{Role: Reader, Project: "blue"}, gs.Of(signedIn, ""), "a session follows the list")
	for _, blocked := range []string{"ann", "u-1", "i#u-1"} {
		gs.Blocked = []string{blocked}
		assert.Equal(t, None, gs.Of(signedIn, "blue").Role)
	}
}
