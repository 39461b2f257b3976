// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

func TestRulesThatDifferAreNamed(t *testing.T) {
	list := client.Blocks{Rules: []client.SignInRules{{Conductor: "c1", Digest: new("aa")}, {Conductor: "c2", Digest: new("aa")}}}
	assert.Empty(t, blockFindings(list))
	list.Rules = append(list.Rules, client.SignInRules{Conductor: "c3", Digest: new("bb")})
	list.Unconfirmed = true
	findings := blockFindings(list)
	require.Len(t, findings, 2)
	assert.Contains(t, findings[0].Found, "may have been lost")
	assert.Contains(t, findings[1].Found, "c[1-2]: rules aa; c3: rules bb")
}

func TestRulesThatAreFaultyEverywhereAreNamed(t *testing.T) {
	findings := blockFindings(client.Blocks{Rules: []client.SignInRules{{Conductor: "c1", Digest: new("")}}})
	require.Len(t, findings, 1)
	assert.Contains(t, findings[0].Found, "cannot be used on c1")
}
