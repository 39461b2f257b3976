// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"maps"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/internal/host/doctor"
	"ferrite/internal/text/hostrange"
)

// blocks reports why a person may have access who should not. It says nothing without a company sign-in, or without an admin's login.
func (e *examination) blocks() {
	var list client.Blocks
	if e.up {
		_, _ = e.api.json(e.ctx, "/v1/x/blocks", &list) // readings reports a missing login
	}
	e.add(blockFindings(list)...)
}

func blockFindings(list client.Blocks) (findings []doctor.Finding) {
	if list.Unconfirmed {
		findings = append(findings, areaCompany.Warn("blocks", "blocks of persons may have been lost in a restore or with older data", "blocks that an admin has confirmed",
			`repeat those that "ferrite person blocks" lacks, then run "ferrite person confirm" (docs/guides/SIGN-IN.md)`))
	}
	byRules := map[string][]string{}
	var without []string
	for _, r := range list.Rules {
		byRules[rulesText(r)] = append(byRules[rulesText(r)], r.Conductor)
		if r.Digest != nil && *r.Digest == "" {
			without = append(without, r.Conductor)
		}
	}
	if len(without) > 0 {
		findings = append(findings, areaCompany.Fail("usable rules", "oidc.roles_file cannot be used on "+hostrange.Fold(without)+", so no user of the issuer has a role there",
			"rules that can be read", "see the cause in the conductor's log, and correct the file"))
	}
	if len(byRules) < 2 {
		return findings
	}
	var parts []string
	for _, rules := range slices.Sorted(maps.Keys(byRules)) {
		parts = append(parts, hostrange.Fold(byRules[rules])+": "+rules)
	}
	return append(findings, areaCompany.Warn("same rules", "a role or a block of oidc.roles_file may hold only on some conductors ("+strings.Join(parts, "; ")+")",
		"the same rules on all conductors", "copy the right file to all of them; each reports a change within five seconds"))
}

func rulesText(r client.SignInRules) string {
	switch {
	case r.Digest == nil:
		return "no oidc.issuer"
	case *r.Digest == "":
		return "a file that cannot be used"
	default:
		return "rules " + *r.Digest
	}
}
