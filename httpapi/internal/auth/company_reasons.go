// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/httpapi/policy"
	"ferrite/internal/text/prose"
	"ferrite/node/inventory/wire"
)

// These texts go to anybody whom an issuer knows. They show that person's own values, and never those that a rule wants.

const maxExplained = 5 // claims in one text

// refusal returns why the person has no role in a project, or nil.
func (s *standing) refusal(project string) error {
	if s.rights(project).Role != policy.None {
		return nil
	}
	hasNothing := s.kind == session && s.claims == nil && len(s.Matched) == 0
	switch {
	case s.block != nil: // a new sign-in would not help
	case s.held:
		return basicRefusal(http.StatusUnauthorized, "The session is from before the data was restored or came into doubt. Sign in again.")
	case hasNothing:
		return basicRefusal(http.StatusUnauthorized, "This cluster has no record of the session's sign-in. Sign in again.")
	}
	text := fmt.Sprintf("The issuer knows %s (subject %q), who has no role here. %s", s.Name, s.Subject, s.whyNoRole(project))
	hasOtherScope := s.block == nil && len(s.grants.Projects(&s.Person)) > 0
	if s.kind == session && hasOtherScope {
		text += " A session has one scope, so sign in again for another."
	}
	return &wire.Refusal{Status: http.StatusForbidden, Text: text}
}

// whyNoRole explains why the person has no role in a project, and what to do.
func (s *standing) whyNoRole(project string) string {
	switch projects := s.grants.Projects(&s.Person); {
	case s.block != nil && s.block.At.IsZero():
		return "The user is blocked in oidc.roles_file."
	case s.block != nil:
		return fmt.Sprintf(`An admin blocked the user at %s; "ferrite person unblock" ends that.`, s.block.At.Format(time.RFC3339))
	case len(s.grants.List) == 0:
		return "oidc.roles_file cannot be used; the conductor's log says why."
	case len(projects) > 0 && project == "":
		return fmt.Sprintf("The user has none in the whole system, but has one in %s.", prose.And(prose.Quoted(projects)))
	case len(projects) > 0:
		return fmt.Sprintf("The user has none in the project %q, but has one in %s.", project, prose.And(prose.Quoted(projects)))
	case s.claims == nil:
		return "No rule of oidc.roles_file that applied at the last sign-in gives one now. The user must sign in again for other rules to apply."
	}
	misses := s.grants.Misses(s.Issuer, s.claims)
	return strings.TrimSpace(s.explain(misses) + " An admin can add a rule to oidc.roles_file, or change what the issuer sends.")
}

// warning says which unknown claims could change the person's rights in a project; "" = none.
func (s *standing) warning(project string) string {
	if s.claims == nil || s.block != nil {
		return ""
	}
	stated := s.claims.Since(s.SignedIn)
	undecided, unknown := s.grants.Undecided(s.Issuer, stated)
	least, most := s.Person, s.Person
	least.Matched = s.grants.Match(s.Issuer, stated, nil)
	most.Matched = slices.Concat(least.Matched, undecided)
	if s.grants.Of(&least, project) == s.grants.Of(&most, project) {
		return ""
	}
	return "Some rules of oidc.roles_file cannot be judged, so the role may be too low. " + s.explain(unknown)
}

func (s *standing) explain(claims []string) string {
	var sentences []string
	for _, name := range claims[:min(len(claims), maxExplained)] {
		sentences = append(sentences, s.explainClaim(name))
		if at := s.claims[name].StatedAt; !at.IsZero() {
			sentences = append(sentences, fmt.Sprintf("Its values of %s count for as long as that sign-in would have.", at.Format(time.RFC3339)))
		}
	}
	return strings.Join(sentences, " ")
}

func (s *standing) explainClaim(name string) string {
	claim, known := s.claims[name]
	values := prose.Printable(fmt.Sprintf("%.500s", prose.And(prose.Quoted(claim.Values))))
	switch {
	case claim.Gap == policy.TooLong:
		return fmt.Sprintf("The issuer has withheld the claim %q, because it has too many values: it must send only the groups that are assigned to Ferrite, or application roles.", name)
	case claim.Gap == policy.Unanswered:
		return fmt.Sprintf("The claim %q is not in the ID token, and the issuer's userinfo has failed.", name)
	case claim.Gap == policy.Unverified:
		return fmt.Sprintf(`The claim %q does not count, because "email_verified" is not true.`, name)
	case !known, claim.Cut:
		return fmt.Sprintf("The rules may ask for more of the claim %q than was kept at the last sign-in, so the user must sign in again.", name)
	case len(claim.Values) == 0:
		return fmt.Sprintf("The issuer has sent no claim %q.", name)
	case name == s.groupsClaim:
		return fmt.Sprintf("No rule of oidc.roles_file applies to the user's groups: %s.", values)
	default:
		return fmt.Sprintf("The claim %q is %s, and a rule wants another value.", name, values)
	}
}

// Warning returns what a caller should know about the company sign-in, or "". c may be nil.
func (c *Company) Warning(id Identity, managesBlocks bool) string {
	var text string
	if id.Person != nil && !id.IsProgram() {
		text = c.standingOf(id.Person, session).warning(id.Project)
	}
	if c != nil && managesBlocks && c.people.Unconfirmed() {
		text += ` The data was restored or may be old, so blocks of persons may be lost. Repeat those that "ferrite person blocks" lacks, ` +
			`then run "ferrite person confirm".`
	}
	return strings.TrimSpace(text)
}
