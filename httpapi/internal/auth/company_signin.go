// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"context"
	"time"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/internal/auth/people"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/httpapi/tokentext"
	"ferrite/node"
)

const (
	maxSession = maxCookie - 128 // bytes; the rest is for the cookie's name and attributes
	recordWait = 3 * time.Second // signing in must work without a quorum

	// The bytes for values that no rule names yet.
	recordRoom = 8 << 10 // 200 groups of Entra ID
	mannerRoom = 256
)

// wantedClaims are those that the rules name for the issuer of the sign-in.
func (c *Company) wantedClaims() []string {
	return new(c.grants.get()).ClaimNames(c.client.Issuer)
}

// open begins the session of somebody who has signed in.
func (c *Company) open(ctx context.Context, id *sso.Identity, project string) (Session, error) {
	grants := c.grants.get()
	claims := c.claimsOf(id, &grants)
	p := c.personOf(id, claims, &grants)
	p.SignedIn = time.Now().UTC().Truncate(time.Second)
	usable := len(grants.List) > 0 // a file that cannot be used does not say which claims to keep
	recorded := usable && c.record(ctx, p, claims, &grants)
	p.Manner = mannerOf(id, &grants)

	st := c.standingOf(p, session)
	if st.claims == nil {
		st.claims = claims
	}
	expires := p.SignedIn.Add(c.client.SessionLifetime)
	s := Session{Caller: st.caller(p, project, expires), Projects: grants.Projects(&st.Person), Warning: st.warning(project)}
	if id.Unanswered != nil && s.Warning != "" {
		failure := c.refusal(id.Unanswered) // this logs it, also for a user who gets in
		if s.Principal.Role == policy.None {
			return s, failure
		}
	}
	if st.held && st.block == nil {
		return s, refuse(node.Unavailable, "The data was restored or may be old, and this sign-in could not be recorded. Try again, or use a local password.")
	}
	if err := st.refusal(project); err != nil {
		return s, err
	}

	kept := *p
	kept.Aliases = policy.Aliases{}
	if recorded {
		kept.Matched = nil
	}
	content := sealed{Person: &kept, Project: s.Principal.Project, System: s.Principal.System, Stamp: c.signOuts.Stamp(p.ID(), expires)}
	text := tokentext.SessionPrefix + c.seal(expires, content)
	if len(text) > maxSession {
		return s, refuse(node.Forbidden, "%d rules of oidc.roles_file apply to %s, too many for a cookie. An admin must combine them.", len(p.Matched), p.Name)
	}
	s.Text = text
	return s, nil
}

// mannerOf returns the value of policy.Person.Manner.
func mannerOf(id *sso.Identity, grants *policy.Grants) policy.Claims {
	manner := policy.Claims{}
	for _, name := range policy.MannerClaims {
		manner[name] = policy.Claim{Values: id.Values(name)}
	}
	return grants.Trim(manner, mannerRoom)
}

// record stores a sign-in, whether it gives a role or not, and reports whether the log has taken it.
func (c *Company) record(ctx context.Context, p *policy.Person, claims policy.Claims, grants *policy.Grants) bool {
	ctx, cancel := context.WithTimeout(ctx, recordWait)
	defer cancel()
	record := people.Record{Issuer: p.Issuer, Subject: p.Subject, Name: p.Name, Aliases: p.Aliases, Claims: grants.Trim(claims, recordRoom), SignedIn: p.SignedIn}
	errRecord := c.people.Store(ctx, people.SignIn{Record: record, HasRole: len(p.Matched) > 0})
	if errRecord != nil {
		c.log.Warn("a sign-in is not in the log, so the user's other sessions keep their rights for now", "user", personPrefix+p.Name, "error", errRecord)
	}
	undecided, _ := grants.Undecided(p.Issuer, claims)
	if err := c.tokens.Renew(ctx, apitoken.Creator{Person: c.forToken(p, errRecord == nil)}, undecided...); err != nil {
		c.log.Warn("a sign-in did not reach the copies in the user's API tokens", "user", personPrefix+p.Name, "error", err)
	}
	return errRecord == nil
}

// forToken returns what an API token holds of a person. It has a copy of the sign-in only where the record cannot serve.
func (c *Company) forToken(p *policy.Person, recorded bool) *policy.Person {
	kept := &policy.Person{Issuer: p.Issuer, Subject: p.Subject, Name: p.Name}
	if !recorded {
		kept.Matched, kept.SignedIn = p.Matched, p.SignedIn
	}
	return kept
}

// creatorOf returns what a new API token holds of the person of a session.
func (c *Company) creatorOf(p *policy.Person) *policy.Person {
	for _, t := range c.tokens.List() { // a sign-in at release 0.4.0 has reached only the person's tokens
		if t.Creator.Is(apitoken.Creator{Person: p}) && t.Creator.Person.SignedIn.After(p.SignedIn) {
			p = t.Creator.Person
		}
	}
	s := c.standingOf(p, session)
	if s.claims == nil {
		return c.forToken(p, false)
	}
	s.Matched = s.grants.Match(s.Issuer, s.claims.Since(s.SignedIn), nil) // a copy must not give older values a newer time
	return c.forToken(&s.Person, true)
}
