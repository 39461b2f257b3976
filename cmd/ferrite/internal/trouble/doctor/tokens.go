// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"strings"
	"time"

	"ferrite/client"
	"ferrite/internal/text/prose"
)

// tokenNotice is how long before its end a token is reported.
const tokenNotice = 3 * 24 * time.Hour

// tokens reports the API tokens whose scripts have stopped, or will soon. It says nothing if the caller sees no token.
func (e *examination) tokens() {
	const check = "API tokens"
	var list struct{ Tokens []client.APIToken }
	if e.up {
		_, _ = e.api.json(e.ctx, "/v1/x/tokens", &list) // readings reports a missing login
	}
	soon := func(end time.Time) bool { return !end.IsZero() && time.Until(end) < tokenNotice }
	var ending []string
	for _, t := range list.Tokens {
		if t.State == client.TokenActive && (soon(t.ExpiresAt) || soon(t.SignInBy)) {
			ending = append(ending, t.Name)
		}
	}
	if held := client.UnconfirmedTokens(list.Tokens); len(held) > 0 {
		e.add(areaCompany.Warn(check, "not working since a restore or doubt: "+someOf(held), "tokens that are confirmed or revoked",
			`revoke those that were revoked after the data was copied, then run "ferrite token confirm --all" (docs/guides/AUTH.md)`))
	}
	if len(ending) > 0 {
		e.add(areaCompany.Warn("ending tokens", "within three days, these stop working: "+someOf(ending), "tokens that last",
			`create new ones, or have their creators sign in again; "ferrite token list -o json" shows which is needed`))
	}
}

// someOf names the first items of a list.
func someOf(names []string) string {
	const most = 10
	if len(names) <= most {
		return prose.And(names)
	}
	return strings.Join(names[:most], ", ") + " and " + prose.Count(len(names)-most, "other")
}
