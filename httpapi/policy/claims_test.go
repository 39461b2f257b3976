// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestWithheldValuesKeepTheirTime(t *testing.T) { // A9
	monday := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	tuesday := monday.AddDate(0, 0, 1)
	gs := Grants{List: []Grant{NewGrant("i", map[string]string{"groups": "admins"}, Admin, "")}}
	withheld := Claims{"groups": {Gap: TooLong}}
	admin := Claims{"groups": {Values: []string{"admins"}}}
	keys := gs.Match("i", admin, nil)

	twice := withheld.After(withheld.After(admin, monday), tuesday)
	assert.Equal(t, keys, gs.Match("i", twice.Since(monday.Add(-time.Second)), nil))
	assert.Empty(t, gs.Match("i", twice.Since(monday), nil), "a sign-in without the groups does not make them younger")

	assert.Equal(t, keys, gs.Match("i", withheld, keys), "a credential's copy counts where nothing else is known")
	demoted := withheld.After(Claims{"groups": {}}, monday)
	assert.Empty(t, gs.Match("i", demoted, keys), "but not after a sign-in that has shown the loss")
}

func TestTrimKeepsWhatRulesName(t *testing.T) {
	gs := Grants{List: []Grant{NewGrant("i", map[string]string{"groups": "zulu"}, Admin, "")}}
	kept := gs.Trim(Claims{"groups": {Values: []string{"alfa", "mike", "alfa", "zulu"}}}, 8)
	assert.Equal(t, Claims{"groups": {Values: []string{"alfa", "zulu"}, Cut: true}}, kept)
	gs.List = []Grant{NewGrant("i", map[string]string{"groups": "mike"}, Admin, "")}
	_, unknown := gs.Undecided("i", kept)
	assert.Equal(t, []string{"groups"}, unknown)
}

func TestOnlyAddressesIgnoreCase(t *testing.T) {
	assert.True(t, sameValue("email", "kim@example.com", "Kim@Example.com"))
	assert.False(t, sameValue("email", "kim@example.com", "\u212aim@example.com"))
	assert.False(t, sameValue("groups", "admins", "Admins"))
}

func TestDigestFollowsTheEffect(t *testing.T) {
	digest := func(role Role, blocked ...string) string {
		return (&Grants{List: []Grant{NewGrant("i", map[string]string{"groups": "a"}, role, "")}, Blocked: blocked}).Digest()
	}
	assert.Equal(t, digest(Admin, "a", "b"), digest(Admin, "b", "a"))
	assert.NotEqual(t, digest(Admin, "a", "b"), digest(Admin, "a"))
	assert.NotEqual(t, digest(Admin), digest(Reader))
}
